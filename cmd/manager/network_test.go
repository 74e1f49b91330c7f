package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// find decodes the one object of a kind in a manifest of config.
func find(t *testing.T, file, kind string, into any) {
	t.Helper()
	for _, o := range testfile.Objects(t, "../../config/"+file) {
		if o.GetKind() == kind {
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, into); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("config/%s has no %s", file, kind)
}

// TestTheNetworkPolicyOpensThePortsThatPodsNeed: a port it leaves out is closed to every pod, and to the API server as well.
func TestTheNetworkPolicyOpensThePortsThatPodsNeed(t *testing.T) {
	var policy networkingv1.NetworkPolicy
	find(t, "network/policy.yaml", "NetworkPolicy", &policy)
	open := map[int32]int{}
	for _, rule := range policy.Spec.Ingress {
		for _, port := range rule.Ports {
			open[port.Port.IntVal] = len(rule.From)
		}
	}
	for file, want := range map[string]map[string][2]any{
		"manager/manager.yaml":  {"metrics": {true, 1}, "probes": {false, 0}},
		"manager/webhooks.yaml": {"webhook": {true, 0}, "metrics": {true, 1}, "probes": {false, 0}},
	} {
		var deployment appsv1.Deployment
		find(t, file, "Deployment", &deployment)
		if !labels.SelectorFromSet(policy.Spec.PodSelector.MatchLabels).Matches(labels.Set(deployment.Spec.Template.Labels)) {
			t.Errorf("the policy is not for the pods of %s", file)
		}
		got := map[string][2]any{}
		for _, port := range deployment.Spec.Template.Spec.Containers[0].Ports {
			sources, reachable := open[port.ContainerPort]
			got[port.Name] = [2]any{reachable, sources}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s, open and sources of each port (-want +got):\n%s", file, diff)
		}
	}
}

// TestTheArgumentsOfThePodsAreAccepted starts nothing: it reads the settings as the pods would.
func TestTheArgumentsOfThePodsAreAccepted(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // The default cache of charts may belong to another user of this machine.
	charts := t.TempDir()
	for _, file := range []string{"manager/manager.yaml", "manager/webhooks.yaml"} {
		var deployment appsv1.Deployment
		find(t, file, "Deployment", &deployment)
		container := deployment.Spec.Template.Spec.Containers[0]
		environment := map[string]string{"HELM_CHARTS": charts, "POD_NAMESPACE": deployment.Namespace}
		for _, v := range container.Env {
			if v.ValueFrom == nil {
				environment[v.Name] = v.Value
			}
		}
		s, err := readSettings(container.Args, func(name string) (string, bool) { v, set := environment[name]; return v, set })
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		limit := container.Resources.Limits.Memory().Value()
		if err := s.fits(limit); err != nil {
			t.Errorf("%s: %v", file, err)
		}
		if s.options.WebhooksOnly == (s.options.Webhooks.Port == 0) {
			t.Errorf("%s serves and reconciles, or does neither", file)
		}
	}
}
