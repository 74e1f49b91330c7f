package gitlabcore_test

import (
	"context"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file has the recipes of networking.md.

// useGateway replaces the Ingress of "Run GitLab" by a Gateway of Envoy Gateway.
func useGateway() recipe {
	return recipe{
		page:     "networking.md",
		sections: []string{"Envoy Gateway", "Gateway API"},
		follow: func(ctx context.Context, r *reader) {
			r.writeFile("class.yaml", r.nextBlock())
			r.runShellAtOnce(ctx, "kubectl apply -f class.yaml")
			r.writeFile("policies.yaml", r.nextBlock())
			r.run(ctx, "envoy-policies.yaml", "examples/envoy-policies.yaml", "policies.yaml")
			r.run(ctx, "kind: Gateway")
			r.removeIngressValues()
			mergeAndApply(ctx, r)
		},
	}
}

func useLetsEncrypt() recipe {
	return recipe{
		page:     "networking.md",
		sections: []string{"Let's Encrypt"},
		follow: func(ctx context.Context, r *reader) {
			r.file.removeValue("global", "ingress", "tls")
			r.file.mergeValues(r.nextBlock())
			r.renderRBAC(ctx, "rbac.yaml")
			r.run(ctx, "--rbac", "portcullis render --rbac --pull -n gitlab -f gitlab.yaml", "cat rbac.yaml")
			r.applyWithAnnouncedWarning(ctx, "networking.md", "ObjectSkipped")
		},
	}
}

func networkingRecipes() []recipe {
	const page = "networking.md"
	return []recipe{
		{
			page:              page,
			sections:          []string{"Ingress"},
			editsFirstInstall: true,
			follow: func(ctx context.Context, r *reader) {
				r.removeIngressValues()
				mergeValuesAndApply(ctx, r)
			},
		},
		{
			page:     page,
			sections: []string{"Lift the timeout of charts before 10.2"},
			minor:    "10.1",
			follow: func(ctx context.Context, r *reader) {
				r.file.mergeValues(r.nextBlock())
				r.follow(ctx, useGateway())
			},
		},
		{
			page:              page,
			sections:          []string{"Take over the chart's Gateway"},
			editsFirstInstall: true,
			follow:            takeOverGateway,
		},
		{
			page:              page,
			sections:          []string{"A route of your own"},
			editsFirstInstall: true,
			follow: func(ctx context.Context, r *reader) {
				r.removeIngressValues()
				r.deleteObject(ctx, &corev1.Secret{}, "gitlab-tls")
				mergeAndApply(ctx, r)
			},
		},
	}
}

func takeOverGateway(ctx context.Context, r *reader) {
	const chartGateway = `
global: {gatewayApi: {enabled: true, configureCertmanager: false}}
gatewayApiResources: {class: {name: another-controller}}`
	const class = `{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass,
  metadata: {name: another-controller}, spec: {controllerName: example.com/gateway}}`
	mustCreate(ctx, parseObject(class))
	r.removeIngressValues()
	r.file.mergeValues(chartGateway)
	r.apply(ctx)
	before := r.list(ctx, gatewayKind)
	Expect(before).To(HaveLen(1))
	r.fillListenerSecrets(ctx, &before[0])

	mergeValuesAndApply(ctx, r)
	r.expectReady(ctx)

	r.file.merge("spec: {networking: {gateway: {name: gitlab-gw}}}")
	r.apply(ctx)
	after := r.list(ctx, gatewayKind)
	Expect(after).To(HaveLen(1))
	Expect(after[0].GetUID()).To(Equal(before[0].GetUID()))
}

// fillListenerSecrets gives each listener of a Gateway a certificate for its hostname.
func (r *reader) fillListenerSecrets(ctx context.Context, gateway *unstructured.Unstructured) {
	for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
		for _, ref := range values.MapsAt(listener, "tls", "certificateRefs") {
			r.writeTLSSecret(ctx, values.StringAt(ref, "name"), values.StringAt(listener, "hostname"))
		}
	}
}

// removeIngressValues removes the values with which "Run GitLab" routes HTTP and SSH.
func (r *reader) removeIngressValues() {
	r.file.removeValue("global", "ingress")
	r.file.removeValue("global", "hosts")
	r.file.removeValue("gitlab", "gitlab-shell")
}
