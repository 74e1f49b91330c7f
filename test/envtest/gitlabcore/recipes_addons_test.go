package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// This file has the recipes of openbao.md and addons.md.

// turnOpenBaoOn follows steps 1 to 4. The function adapt, if any, edits the file before it is applied.
func turnOpenBaoOn(adapt func(context.Context, *reader)) recipe {
	return recipe{
		page: "openbao.md",
		sections: []string{
			"1. Create the database",
			"2. Create the ServiceAccount and its Role",
			"3. Add the DNS name and the certificate",
			"4. Turn OpenBao on",
		},
		follow: func(ctx context.Context, r *reader) {
			r.run(ctx, "create secret generic")
			r.run(ctx, "create serviceaccount")
			r.saveCertificate("openbao", "openbao.example.com")
			r.run(ctx, "create secret tls")
			r.file.merge(r.nextBlock())
			if adapt != nil {
				adapt(ctx, r)
			}
			r.apply(ctx)
		},
	}
}

func addOpenBaoListener(ctx context.Context, r *reader) {
	const patch = `[{"op": "add", "path": "/spec/listeners/-", "value": {
  "name": "openbao-web", "protocol": "HTTPS", "port": 443, "hostname": "openbao.example.com",
  "tls": {"certificateRefs": [{"name": "openbao-tls"}]}}}]`
	r.runShellAtOnce(ctx, "kubectl -n gitlab patch gateway gitlab --type json -p '"+patch+"'")
	r.file.removeValue("openbao", "ingress")
}

func askCertManagerForOpenBao(_ context.Context, r *reader) {
	r.file.removeValue("openbao", "ingress")
	r.file.mergeValues("openbao: {ingress: {configureCertmanager: true}}")
}

func addSecondPod(ctx context.Context, r *reader) {
	r.file.replace("{minReplicas: 1, maxReplicas: 1}", "{minReplicas: 2, maxReplicas: 2}")
	r.apply(ctx)
}

// emptyOpenBaoKey removes the last value below openbao. The empty key would erase what spec.openbao sets.
func emptyOpenBaoKey(ctx context.Context, r *reader) {
	r.file.removeValue("openbao", "autoscaling")
	Expect(r.review(ctx, r.file.text)).To(HaveExactElements(MatchRegexp(`openbao.* empty`)))

	r.file.removeValue("openbao")
	r.apply(ctx)
}

func openBaoRecipes() []recipe {
	const page = "openbao.md"
	secondPod := recipe{page: page, sections: []string{"5. Add the second pod"}, follow: addSecondPod}
	defaultPods := recipe{page: page, sections: secondPod.sections, follow: emptyOpenBaoKey}

	withGitLabSecrets := turnOpenBaoOn(nil)
	withGitLabSecrets.minor = "10.5"
	withGitLabSecrets.labels = Label("slow") // The operator generates several RSA keys.

	return []recipe{
		inTurn(
			turnOpenBaoOn(nil),
			secondPod,
			mergeOnly(page, "Use TLS to PostgreSQL"),
			mergeOnly(page, "Change the audit address"),
			trustPrivateCA(),
			mergeOnly(page, "Trust a private CA"),
		),
		inTurn(useLetsEncrypt(), turnOpenBaoOn(askCertManagerForOpenBao)),
		inTurn(useGateway(), turnOpenBaoOn(addOpenBaoListener), secondPod, defaultPods),
		withGitLabSecrets,
	}
}

func addOnRecipes() []recipe {
	const page = "addons.md"
	clickHouse := recipe{page: page, sections: []string{"Connect GitLab to ClickHouse"}, follow: connectClickHouse}

	// Orbit needs chart 10.4, which is only a stand-in. This row takes the first recipe to a published chart too.
	onlyClickHouse := clickHouse
	onlyClickHouse.labels = Label("slow")

	return []recipe{
		onlyClickHouse,
		inTurn(
			clickHouse,
			recipe{page: page, sections: []string{"Create a Siphon"}, follow: createSiphon},
			recipe{page: page, sections: []string{"Create an Orbit"}, follow: createOrbit},
			recipe{
				page:     page,
				sections: []string{"Use TLS to ClickHouse"},
				minor:    "10.4",
				follow:   moveGraphToOtherHost,
			},
		),
	}
}

func connectClickHouse(ctx context.Context, r *reader) {
	r.writeSecret(ctx, "gitlab-clickhouse", "password", "secret")
	mergeAndApply(ctx, r)
}

func createSiphon(ctx context.Context, r *reader) {
	r.saveCertificate("nats-ca")
	r.saveCertificate("nats")
	r.run(ctx, "create secret")
	r.applyManifest(ctx, r.nextBlock())
}

func createOrbit(ctx context.Context, r *reader) {
	r.saveCertificate("orbit-ca")
	r.saveCertificate("orbit", "graph-orbit-webserver."+r.namespace+".svc")
	r.run(ctx, "create secret")
	r.orbitFile.text = r.nextBlock()
	r.applyManifest(ctx, r.orbitFile.text)

	mergeAndApply(ctx, r)
}

func moveGraphToOtherHost(ctx context.Context, r *reader) {
	r.orbitFile.merge("spec: {graph: {host: graph.example.com}}")
	r.orbitFile.merge(r.nextBlock())
	r.applyManifest(ctx, r.orbitFile.text)
}
