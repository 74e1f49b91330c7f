package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// everySecret names a Secret wherever a resource can.
func everySecret() []plan.Resource {
	ref := func(name string) v2alpha1.SecretKeyRef { return v2alpha1.SecretKeyRef{Name: name, Key: "key"} }
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Spec.License = &v2alpha1.License{SecretRef: ref("license")}
		c.Spec.PostgreSQL = &v2alpha1.Connection{Host: "pg", PasswordSecretRef: ref("postgresql")}
		c.Spec.Redis = &v2alpha1.Connection{Host: "redis", PasswordSecretRef: ref("redis")}
		c.Spec.ObjectStorage = &v2alpha1.ObjectStorage{ConnectionSecretRef: ref("storage")}
		c.Spec.ClickHouse = &v2alpha1.ClickHouse{PasswordSecretRef: ref("clickhouse")}
		c.Spec.OpenBao = &v2alpha1.OpenBao{PostgreSQL: v2alpha1.OpenBaoPostgreSQL{PasswordSecretRef: ref("openbao")}}
	})
	siphon := build.Siphon(func(s *v2alpha1.Siphon) {
		s.Spec.Source.PasswordSecretRef, s.Spec.Sink.PasswordSecretRef = ref("source"), ref("sink")
		s.Spec.Queue.Auth = &v2alpha1.QueueAuth{UsernameSecretRef: ref("user"), PasswordSecretRef: ref("password")}
		s.Spec.Queue.TLS = &v2alpha1.QueueTLS{SecretName: "nats"}
		s.Spec.Tables = &v2alpha1.SiphonTables{PullSecretRef: &v2alpha1.PullSecretReference{Name: "pull"}}
	})
	orbit := build.Orbit(func(o *v2alpha1.Orbit) {
		o.Spec.JWTSecretRef, o.Spec.Datalake.PasswordSecretRef = ref("jwt"), ref("datalake")
		read := ref("reader")
		o.Spec.Graph.PasswordSecretRef, o.Spec.Graph.ReadPasswordSecretRef = ref("graph"), &read
		o.Spec.TLS = &v2alpha1.OrbitTLS{SecretName: "tls"}
	})
	return []plan.Resource{plan.OfGitLabCore(core), plan.OfSiphon(siphon), plan.OfOrbit(orbit)}
}

func TestEverySecretThatIsNamedIsLookedFor(t *testing.T) {
	want := []map[string]string{
		{
			"license": "spec.license.secretRef", "postgresql": "spec.postgresql.passwordSecretRef", "redis": "spec.redis.passwordSecretRef",
			"storage": "spec.objectStorage.connectionSecretRef", "clickhouse": "spec.clickhouse.passwordSecretRef",
			"openbao": "spec.openbao.postgresql.passwordSecretRef",
		},
		{
			"source": "spec.source.passwordSecretRef", "sink": "spec.sink.passwordSecretRef", "user": "spec.queue.auth.usernameSecretRef",
			"password": "spec.queue.auth.passwordSecretRef", "nats": "spec.queue.tls.secretName", "pull": "spec.tables.pullSecretRef",
		},
		{
			"jwt": "spec.jwtSecretRef", "datalake": "spec.datalake.passwordSecretRef", "graph": "spec.graph.passwordSecretRef",
			"reader": "spec.graph.readPasswordSecretRef", "tls": "spec.tls.secretName",
		},
	}
	for i, resource := range everySecret() {
		for name, field := range want[i] {
			at := field + ".name"
			if name == "nats" || name == "tls" {
				at = field
			}
			got := missing(t, resource, map[string]plan.Presence{"Secret " + name: plan.Missing})
			expected := []plan.MissingObject{{
				Field: at, Message: "Secret " + name + " does not exist",
				Remedy: "create it", Alternative: "correct the name",
			}}
			if diff := cmp.Diff(expected, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", name, diff)
			}
		}
	}
}

// missing is what a plan for the readers of the resource says is not there.
func missing(t *testing.T, resource plan.Resource, named map[string]plan.Presence) []plan.MissingObject {
	t.Helper()
	readers := plan.ResourceReaders
	in, err := plan.Gather(t.Context(), build.Facts{Named: named, Reader: &readers}, resource, derive.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	return in.Missing
}

func TestWhatIsSaidOfAnObjectThatIsNamed(t *testing.T) {
	letsEncrypt := &v2alpha1.CertManager{IssuerRef: v2alpha1.IssuerRef{Name: "letsencrypt"}}
	ofCluster := &v2alpha1.CertManager{IssuerRef: v2alpha1.IssuerRef{Name: "letsencrypt", Kind: v2alpha1.IssuerKindClusterIssuer}}
	cases := map[string]struct {
		networking v2alpha1.Networking
		named      map[string]plan.Presence
		want       map[string]string
	}{
		"a GatewayClass and an issuer that do not exist": {
			networking: v2alpha1.Networking{GatewayClass: &v2alpha1.GatewayClass{Name: "envoy", CertManager: letsEncrypt}},
			named:      map[string]plan.Presence{"GatewayClass envoy": plan.Missing, "Issuer letsencrypt": plan.Missing},
			want: map[string]string{
				"spec.networking.gatewayClass.name":                       "GatewayClass envoy does not exist; create it, or correct the name",
				"spec.networking.gatewayClass.certManager.issuerRef.name": "Issuer letsencrypt does not exist; create it, or correct the name",
			},
		},
		"an issuer of the cluster": {
			networking: v2alpha1.Networking{EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{CertManager: ofCluster}},
			named:      map[string]plan.Presence{"ClusterIssuer letsencrypt": plan.Missing, "Issuer letsencrypt": plan.Missing},
			want: map[string]string{
				"spec.networking.envoyGatewayController.certManager.issuerRef.name": "ClusterIssuer letsencrypt does not exist; create it, or correct the name",
			},
		},
		"a Gateway beside the resource": {
			networking: v2alpha1.Networking{Gateway: &v2alpha1.Gateway{Name: "shared"}},
			named:      map[string]plan.Presence{"Gateway shared": plan.Missing},
			want:       map[string]string{"spec.networking.gateway.name": "Gateway shared does not exist; create it, or correct the name"},
		},
		"nothing of a Gateway of another namespace": {
			networking: v2alpha1.Networking{Gateway: &v2alpha1.Gateway{Name: "shared", Namespace: "elsewhere"}},
			named:      map[string]plan.Presence{"Gateway shared": plan.Missing},
		},
		"nothing of what is there or could not be asked for": {
			networking: v2alpha1.Networking{GatewayClass: &v2alpha1.GatewayClass{Name: "envoy", CertManager: letsEncrypt}},
			named:      map[string]plan.Presence{"GatewayClass envoy": plan.Present, "Issuer letsencrypt": plan.Unknown},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			core := build.GitLabCore(func(core *v2alpha1.GitLabCore) { core.Spec.Networking = &c.networking })
			var got map[string]string
			for _, m := range missing(t, plan.OfGitLabCore(core), c.named) {
				if got == nil {
					got = map[string]string{}
				}
				got[m.Field] = m.Fault().Text()
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("missing (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAKeyThatASecretLacksIsNamed(t *testing.T) {
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Spec.Redis = &v2alpha1.Connection{Host: "redis", PasswordSecretRef: v2alpha1.SecretKeyRef{Name: "redis", Key: "passwd"}}
	})
	got := missing(t, plan.OfGitLabCore(core), map[string]plan.Presence{"Secret redis": plan.WithoutKey})
	want := []plan.MissingObject{{
		Field: "spec.redis.passwordSecretRef.key", Message: "Secret redis has no key passwd",
		Remedy: "add it", Alternative: "correct the key",
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("missing (-want +got):\n%s", diff)
	}
}
