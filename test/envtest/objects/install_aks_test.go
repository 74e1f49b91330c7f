//go:build bridge

// This file runs the manual's upgrades of the operator while the admissions enforcer of AKS is simulated.
// The enforcer edits the namespaceSelector of each webhook, which can make a later server-side apply conflict.

package objects_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

const (
	installPage   = root + "/docs/operator/install.md"
	configurePage = root + "/docs/operator/configure.md"

	enforcerManager = "admissionsenforcer"
	enforcerOptOut  = "admissions.enforcer/disabled"

	optionalWebhooks = " --set releases.enabled=true --set webhooks.configMaps=true"
	rollBack         = "helm rollback portcullis --namespace portcullis-system"
)

func TestOnAKSHelmUpgradesAndRollsBack(t *testing.T) {
	cluster := aksCluster{startForHelm4(t)}
	cluster.run(t, manual.Command(t, installPage, "helm install")+optionalWebhooks)
	cluster.run(t, manual.Script(t, configurePage, "group="))

	want := cluster.selectors(t)
	watched := "kubernetes.io/metadata.name in (gitlab,gitlab-staging)"
	for _, webhook := range []string{"mutate.apps.gitlab.com", "validate.apps.gitlab.com"} {
		if got := want[webhook]; got != watched {
			t.Fatalf("selector of %s after the manual's commands = %q, want %q", webhook, got, watched)
		}
	}

	for _, command := range []string{manual.Command(t, installPage, "helm upgrade"), rollBack} {
		cluster.run(t, command)
		if diff := cmp.Diff(want, cluster.selectors(t)); diff != "" {
			t.Errorf("selectors after %s (-want +got):\n%s", command, diff)
		}
	}
}

func TestOnAKSKustomizeUpgradeKeepsTheSelectors(t *testing.T) {
	cluster := aksCluster{startForHelm4(t)}
	apply := manual.Command(t, installPage, "kubectl apply --server-side -k")

	cluster.run(t, apply)
	cluster.run(t, manual.Script(t, configurePage, "group="))
	want := cluster.selectors(t)

	cluster.run(t, apply)
	if diff := cmp.Diff(want, cluster.selectors(t)); diff != "" {
		t.Errorf("selectors (-want +got):\n%s", diff)
	}
}

// aksCluster is an API server on which the enforcer acts after each script.
type aksCluster struct{ helmCluster }

// run runs a script that must succeed, and then the enforcer.
func (c aksCluster) run(t *testing.T, script string) {
	t.Helper()

	// The server has no nodes, so no pod would become ready.
	script = strings.ReplaceAll(script, " --wait", "")

	cmd := exec.CommandContext(t.Context(), "bash", "-euc", script)
	cmd.Dir = root
	cmd.Env = []string{
		"HOME=" + c.home,
		"KUBECONFIG=" + filepath.Join(c.home, "kubeconfig"),
		"PATH=" + os.Getenv("KUBEBUILDER_ASSETS") + ":" + os.Getenv("PATH"),
	}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}

	c.enforce(t)
}

// enforce exempts the namespaces of AKS from each webhook. By the FAQ of AKS, a label or an annotation opts out.
func (c aksCluster) enforce(t *testing.T) {
	t.Helper()
	for _, configuration := range c.configurations(t) {
		object := configuration.object
		optedOut := object.GetLabels()[enforcerOptOut] == "true" || object.GetAnnotations()[enforcerOptOut] == "true"
		if optedOut {
			continue
		}

		for _, selector := range configuration.selectors {
			excludeLabel(selector, "control-plane", "true")
			excludeLabel(selector, "kubernetes.azure.com/managedby", "aks")
		}
		noError(t, c.Live.Update(t.Context(), object, client.FieldOwner(enforcerManager)))
	}
}

// excludeLabel adds "key notin (value)" to a selector that does not mention the key.
func excludeLabel(selector *metav1.LabelSelector, key, value string) {
	hasKey := func(requirement metav1.LabelSelectorRequirement) bool { return requirement.Key == key }
	if slices.ContainsFunc(selector.MatchExpressions, hasKey) {
		return
	}

	selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{
		Key: key, Operator: metav1.LabelSelectorOpNotIn, Values: []string{value},
	})
}

// selectors returns the stored namespaceSelector of each webhook, by the webhook's name.
func (c aksCluster) selectors(t *testing.T) map[string]string {
	t.Helper()
	formatted := map[string]string{}
	for _, configuration := range c.configurations(t) {
		for name, selector := range configuration.selectors {
			formatted[name] = metav1.FormatLabelSelector(selector)
		}
	}
	return formatted
}

// webhookConfiguration is a stored configuration of either kind.
type webhookConfiguration struct {
	object client.Object
	// selectors point into object, by the name of the webhook.
	selectors map[string]*metav1.LabelSelector
}

// configurations returns all mutating and validating webhook configurations.
func (c aksCluster) configurations(t *testing.T) []webhookConfiguration {
	t.Helper()
	var configurations []webhookConfiguration

	var mutating admissionregistrationv1.MutatingWebhookConfigurationList
	noError(t, c.Live.List(t.Context(), &mutating))
	for _, object := range mutating.Items {
		selectors := map[string]*metav1.LabelSelector{}
		for _, webhook := range object.Webhooks {
			selectors[webhook.Name] = webhook.NamespaceSelector
		}
		configurations = append(configurations, webhookConfiguration{object: &object, selectors: selectors})
	}

	var validating admissionregistrationv1.ValidatingWebhookConfigurationList
	noError(t, c.Live.List(t.Context(), &validating))
	for _, object := range validating.Items {
		selectors := map[string]*metav1.LabelSelector{}
		for _, webhook := range object.Webhooks {
			selectors[webhook.Name] = webhook.NamespaceSelector
		}
		configurations = append(configurations, webhookConfiguration{object: &object, selectors: selectors})
	}

	return configurations
}
