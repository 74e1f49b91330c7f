package routes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// markedField is a field of the spec, with a value that nothing else renders and the components that need it.
type markedField struct {
	path string
	mark any
	// rendered is the text to look for, if that is not the mark itself.
	rendered string
	// consumers are components such as "sidekiq", or kinds such as "Gateway".
	consumers []string
	// forBackups means that the toolbox needs the value too, once the chart can back up OpenBao.
	forBackups bool
}

// anyComponent is the consumer that has all objects.
const anyComponent = "any component"

var (
	railsComponents  = []string{"webservice", "sidekiq", "toolbox", "migrations"}
	databaseClients  = append([]string{"gitlab-exporter"}, railsComponents...)
	redisClients     = append([]string{"kas"}, databaseClients...)
	storageClients   = []string{"webservice", "sidekiq", "toolbox"}
	routedComponents = []string{"webservice", "kas", "gitlab-shell", "openbao"}
	onlyOpenBao      = []string{"openbao"}
	onlyGateway      = []string{"Gateway"}
)

// markedFields has a row for each field of the spec that a chart renders.
var markedFields = []markedField{
	{
		path:      "hostname",
		mark:      "marked.example.org",
		consumers: []string{"webservice", "sidekiq", "toolbox", "kas", "openbao"},
	},
	{path: "edition", mark: "ce", rendered: "-ce:", consumers: railsComponents},
	{path: "license.secretRef.name", mark: "marked-license-secret", consumers: []string{"migrations"}},
	{path: "license.secretRef.key", mark: "marked-license-key", consumers: []string{"migrations"}},

	{path: "postgresql.host", mark: "marked-psql-host", consumers: databaseClients},
	{path: "postgresql.passwordSecretRef.name", mark: "marked-psql-secret", consumers: databaseClients},
	{path: "postgresql.passwordSecretRef.key", mark: "marked-psql-key", consumers: databaseClients},
	{path: "redis.host", mark: "marked-redis-host", consumers: redisClients},
	{path: "redis.passwordSecretRef.name", mark: "marked-redis-secret", consumers: redisClients},
	{path: "redis.passwordSecretRef.key", mark: "marked-redis-key", consumers: redisClients},
	{path: "objectStorage.connectionSecretRef.name", mark: "marked-store-secret", consumers: storageClients},
	{path: "objectStorage.connectionSecretRef.key", mark: "marked-store-key", consumers: storageClients},

	{path: "clickhouse.url", mark: "https://marked-events.example.org", consumers: railsComponents},
	{path: "clickhouse.database", mark: "marked_events_database", consumers: railsComponents},
	{path: "clickhouse.username", mark: "marked_events_user", consumers: railsComponents},
	{path: "clickhouse.passwordSecretRef.name", mark: "marked-events-secret", consumers: railsComponents},
	{path: "clickhouse.passwordSecretRef.key", mark: "marked-events-key", consumers: railsComponents},

	{path: "openbao.postgresql.host", mark: "marked-bao-host", consumers: onlyOpenBao, forBackups: true},
	{path: "openbao.postgresql.port", mark: int64(25060), consumers: onlyOpenBao, forBackups: true},
	{path: "openbao.postgresql.database", mark: "marked_bao_database", consumers: onlyOpenBao, forBackups: true},
	{path: "openbao.postgresql.username", mark: "marked_bao_user", consumers: onlyOpenBao},
	{path: "openbao.postgresql.passwordSecretRef.name", mark: "marked-bao-secret", consumers: onlyOpenBao},
	{path: "openbao.postgresql.passwordSecretRef.key", mark: "marked-bao-key", consumers: onlyOpenBao},
	{path: "openbao.serviceAccount.name", mark: "marked-bao-account", consumers: onlyOpenBao},

	{path: "networking.gateway.name", mark: "marked-gateway", consumers: routedComponents},
	{path: "networking.gateway.namespace", mark: "marked-namespace", consumers: routedComponents},
	{path: "networking.gatewayClass.name", mark: "marked-class", consumers: onlyGateway},
	{path: "networking.gatewayClass.certManager.issuerRef.name", mark: "marked-issuer", consumers: onlyGateway},
	{
		path:      "networking.gatewayClass.certManager.issuerRef.kind",
		mark:      "ClusterIssuer",
		rendered:  "/cluster-issuer",
		consumers: onlyGateway,
	},
	{
		path:      "networking.envoyGatewayController.controllerName",
		mark:      "example.org/marked",
		consumers: []string{"GatewayClass"},
	},
	{
		path:      "networking.envoyGatewayController.certManager.issuerRef.name",
		mark:      "marked-issuer",
		consumers: onlyGateway,
	},
	{
		path:      "networking.envoyGatewayController.certManager.issuerRef.kind",
		mark:      "ClusterIssuer",
		rendered:  "/cluster-issuer",
		consumers: onlyGateway,
	},
}

// unmarkedFields have no value that a chart renders. checkDerivedValues tests that they have an effect.
var unmarkedFields = []string{
	"version",
	"chart",
	"orbitRef.name",
	"networking.gateway.configureEnvoy",
	"networking.gatewayClass.configureEnvoy",
	"networking.gatewayClass.certManager.issuerRef.group",
	"networking.envoyGatewayController.certManager.issuerRef.group",
}

func TestEachFieldHasAMark(t *testing.T) {
	for _, mode := range networkingModes {
		instance := gitLabCore(t, "10.5.0", everyField, mode.spec)
		for _, path := range findFieldsWithoutMark("", instance.Object["spec"]) {
			t.Errorf("spec.%s is in neither markedFields nor unmarkedFields", path)
		}
	}
}

// Each field gets a unique value, its mark, which must appear in the objects of every component that needs the field.
func TestEachFieldReachesItsConsumersOrGetsAWarning(t *testing.T) {
	t.Run("stand-in", func(t *testing.T) {
		checkMarksOnEachChart(t, build.Catalogue(t, build.Archives(t, charts.GitLab().Marked(), "10.3.0", "10.5.0")))
	})
	t.Run("published", func(t *testing.T) { checkMarksOnEachChart(t, publishedCharts(t)) })
}

// checkMarksOnEachChart runs checkMarks for each chart and each networking mode that it supports.
func checkMarksOnEachChart(t *testing.T, catalogue *chart.Catalogue) {
	t.Helper()

	reviewer := newReviewer(t, catalogue)
	versions, _ := catalogue.Versions("gitlab")

	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			for _, mode := range networkingModes {
				if !versioning.Older(version, mode.since) {
					checkMarks(t, reviewer, gitLabCore(t, version, backupStorage, everyField, mode.spec))
				}
			}
		})
	}
}

// checkMarks marks the fields that an instance sets, and looks for each mark in the objects of each consumer.
func checkMarks(t *testing.T, reviewer *admit.Reviewer, instance *unstructured.Unstructured) {
	t.Helper()

	fields := setMarks(t, instance)

	review := reviewCreate(t, reviewer, instance)
	requireRender(t, review)

	configurations := configurationsByConsumer(review.Plan.Rendered.Objects)
	for _, field := range fields {
		for _, consumer := range field.consumersIn(review.Plan.Chart) {
			hasArrived := strings.Contains(configurations[consumer], field.text())
			if !hasArrived && !field.isWarnedOf(review.Verdict.Faults, consumer) {
				t.Errorf("spec.%s does not reach %s, and no finding says so", field.path, consumer)
			}
		}
	}
}

// setMarks replaces the value of each field that is set with its mark, and returns those fields.
func setMarks(t *testing.T, instance *unstructured.Unstructured) []markedField {
	t.Helper()

	var fields []markedField
	for _, field := range markedFields {
		path := strings.Split("spec."+field.path, ".")
		if _, isSet, _ := unstructured.NestedFieldNoCopy(instance.Object, path...); !isSet {
			continue
		}

		if err := unstructured.SetNestedField(instance.Object, field.mark, path...); err != nil {
			t.Fatal(err)
		}
		fields = append(fields, field)
	}
	return fields
}

// configurationsByConsumer returns the text of the objects of each component, and of each kind.
func configurationsByConsumer(objects []*unstructured.Unstructured) map[string]string {
	texts := map[string]string{}
	for _, object := range objects {
		labels := object.GetLabels()
		consumers := []string{labels["app"], labels["app.kubernetes.io/name"], object.GetKind(), anyComponent}
		for _, consumer := range consumers {
			texts[consumer] += fmt.Sprint(object.Object)
		}
	}
	return texts
}

// text returns the text that shows that the field has reached an object.
func (f markedField) text() string {
	if f.rendered != "" {
		return f.rendered
	}
	return fmt.Sprint(f.mark)
}

// consumersIn returns the components and kinds of a chart that must have the field's mark.
func (f markedField) consumersIn(gitLabChart *chart.Chart) []string {
	consumers := slices.Clone(f.consumers)
	if gitLabChart.StandIn {
		// A stand-in imitates OpenBao's database and route, but gives few other components a configuration.
		consumers = []string{anyComponent}
		if f.path != "hostname" && slices.Contains(f.consumers, "openbao") {
			consumers = append(consumers, "openbao")
		}
	}

	if f.forBackups && !versioning.Older(gitLabChart.Ref.Version, "10.0.0") {
		consumers = append(consumers, "toolbox")
	}
	return consumers
}

// isWarnedOf reports whether a finding says that the chart ignores the field, or that OpenBao's route does.
func (f markedField) isWarnedOf(faults []finding.Fault, consumer string) bool {
	isOpenBaoGateway := consumer == "openbao" && strings.HasPrefix(f.path, "networking.gateway.")

	return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
		if fault.Code == finding.NoRoute {
			return isOpenBaoGateway && strings.Contains(fault.Message, "OpenBao")
		}
		return fault.Code == finding.FeatureNeedsVersion && strings.HasPrefix("spec."+f.path, fault.Field+".")
	})
}

// findFieldsWithoutMark returns the paths below a value that neither markedFields nor unmarkedFields lists.
func findFieldsWithoutMark(path string, value any) []string {
	isMarked := slices.ContainsFunc(markedFields, func(field markedField) bool { return field.path == path })
	if isMarked || slices.Contains(unmarkedFields, path) {
		return nil
	}

	children, isMap := value.(map[string]any)
	if !isMap {
		return []string{path}
	}

	var paths []string
	for key, child := range children {
		paths = append(paths, findFieldsWithoutMark(strings.TrimPrefix(path+"."+key, "."), child)...)
	}
	return paths
}
