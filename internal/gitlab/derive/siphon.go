package derive

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SiphonFacts is what the values of a Siphon depend on beside its spec.
type SiphonFacts struct {
	// GitLabVersion of the instance, without a leading v; empty while it is not known.
	GitLabVersion string
	// PodMonitors says that the cluster serves PodMonitor of monitoring.coreos.com/v1.
	PodMonitors bool
}

// Siphon returns the layers of a Siphon, lowest first: structured fields with the operator's defaults, the free-form
// values, the overrides. No password is among them: the pods read each from its Secret key and expand it at their start.
// The error is a *FieldError.
func Siphon(obj *v2alpha1.Siphon, facts SiphonFacts) ([]values.Layer, error) {
	freeForm, err := addOnValues(obj.Spec.Chart)
	if err != nil {
		return nil, err
	}
	b := values.NewBuilder(values.Derived)
	setSiphonRelease(b, facts)
	setConnection(b, ownedFieldsOf(obj), obj.Spec)
	setLayout(b)
	for _, name := range deploymentsOf(obj.Name) {
		setDeployment(b, name, obj.Spec, facts)
		setSiphonTables(block{b, []string{"deployments", name}}, obj.Spec, facts.GitLabVersion)
	}
	return []values.Layer{b.Layer(), freeForm, siphonOverrides(obj)}, nil
}

// addOnValues is the free-form layer of an add-on, which has no references.
func addOnValues(chart *v2alpha1.ChartValues) (values.Layer, error) {
	if chart == nil {
		return freeFormLayer(nil)
	}
	return freeFormLayer(&v2alpha1.Chart{Values: chart.Values})
}

func deploymentsOf(name string) []string {
	producer, consumer, reconciler := SiphonDeployments(name)
	return []string{producer, consumer, reconciler}
}

// setSiphonRelease sets what concerns the release as a whole.
func setSiphonRelease(b *values.Builder, facts SiphonFacts) {
	if facts.GitLabVersion != "" {
		b.Set("spec.gitlabRef", imageTag(facts.GitLabVersion), "global", "gitlabVersion")
	}
	b.Set(operatorOwn, SiphonImageTag, "image", "tag")
	// The chart shows what a deployment looks like with one that is on.
	b.Set(operatorOwn, false, "deployments", "example-postgres-producer", "enabled")
}

// setSiphonTables names the image with the tables, so that what the pods of a deployment mount and what the status says is the
// same, whatever repository the chart has as its default.
func setSiphonTables(deployment block, spec v2alpha1.SiphonSpec, gitlabVersion string) {
	if t := spec.Tables; t != nil && t.PullSecretRef != nil {
		deployment.set("spec.tables.pullSecretRef.name", []any{map[string]any{"name": t.PullSecretRef.Name}}, "podSpec", "imagePullSecrets")
	}
	image := SiphonTablesImage(spec, gitlabVersion)
	if image == "" {
		return
	}
	field := operatorOwn
	if spec.Tables != nil && spec.Tables.Image != "" {
		field = "spec.tables.image"
	}
	deployment.set(field, image, "split", "tablesImage")
}

// setDeployment sets one of the three. Every pod reads the whole connection, so each needs all the credentials in it.
func setDeployment(b *values.Builder, name string, spec v2alpha1.SiphonSpec, facts SiphonFacts) {
	b.Set(operatorOwn, true, "deployments", name, "enabled")
	b.Set("spec", credentials(spec), "deployments", name, "envFromSecrets")
	if tls := spec.Queue.TLS; tls != nil {
		b.Set("spec.queue.tls.secretName", tls.SecretName, "deployments", name, "natsClientCertsSecretName")
	}
	if facts.PodMonitors {
		b.Set(operatorOwn, true, "deployments", name, "podmonitor")
	}
}

// siphonOverrides sets what the chart or the fixed topology does not work without.
func siphonOverrides(obj *v2alpha1.Siphon) values.Layer {
	b := values.NewBuilder(values.Override)
	if obj.Namespace != "" {
		// The chart has namespaces of its own as defaults, and a release touches its own alone.
		b.Set(operatorOwn, obj.Namespace, "namespace")
		b.Set(operatorOwn, obj.Namespace, "monitoring_namespace")
	}
	b.Set(operatorOwn, "split", "configMode")
	b.Set(operatorOwn, true, "siphonConnectionConfigMap", "create")
	b.Set(operatorOwn, true, "siphonLayoutConfigMap", "create")
	// The wait needs a Role, which the operator never applies. The operator waits for the instance itself.
	b.Set(operatorOwn, false, "waitForMigrations", "enabled")
	for i, role := range []string{"producer", "consumer", "reconciler"} {
		deployment := deploymentsOf(obj.Name)[i]
		b.Set(operatorOwn, "split", "deployments", deployment, "configMode")
		b.Set(operatorOwn, role, "deployments", deployment, "split", "role")
	}
	return b.Layer()
}
