package crosscheck_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// object returns a manifest. Kind is group/version/Kind, and further metadata may follow the name.
func object(kind, name, rest string) string {
	at := strings.LastIndex(kind, "/")
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", kind[:at], kind[at+1:], name, rest)
}

// web returns a Deployment with further fields of its spec, its pod and its container.
func web(spec, pod, container string) string {
	join := func(parts ...string) string { return strings.TrimSuffix(strings.Join(parts, ", "), ", ") }
	template := "template: {metadata: {labels: {app: web, tier: front}}, spec: {" + join("containers: [{"+join("name: main", container)+"}]", pod) + "}}"
	return object("apps/v1/Deployment", "web", "spec: {"+join(template, spec)+"}")
}

func needing(secret string) string { return web("", "", "envFrom: [{secretRef: {name: "+secret+"}}]") }
func secret(name string) string    { return object("v1/Secret", name, "data: {password: eA==}") }
func service(name, spec string) string {
	return object("v1/Service", name, "spec: {"+spec+"}")
}

const gateways = "gateway.networking.k8s.io/v1/"

func route(spec string) string { return object(gateways+"HTTPRoute", "web", "spec: {"+spec+"}") }
func gateway(name, listener string) string {
	return object(gateways+"Gateway", name, "spec: {listeners: [{name: https, port: 443, "+listener+"}]}")
}

func budget(spec string) string {
	return object("policy/v1/PodDisruptionBudget", "web", "spec: {selector: {matchLabels: {app: web}}, "+spec+"}")
}

func claim(spec string) string { return object("v1/PersistentVolumeClaim", "data", "spec: {"+spec+"}") }
func quota(hard string) string { return object("v1/ResourceQuota", "team", "spec: {hard: {"+hard+"}}") }
func limits(item string) string {
	return object("v1/LimitRange", "team", "spec: {limits: [{"+item+"}]}")
}

func input(t *testing.T, manifests []string) crosscheck.Input {
	t.Helper()
	in := crosscheck.Input{Table: references.NewTable(), Complete: true, IsWholeCluster: true}
	for _, manifest := range manifests {
		if name, found := strings.CutPrefix(manifest, "unrendered "); found {
			in.Gaps = append(in.Gaps, references.ReleaseGap(name, "shop", []string{name}, nil))
			continue
		}
		tree, err := values.Decode([]byte(manifest))
		if err != nil {
			t.Fatalf("%s: %v", manifest, err)
		}
		in.Objects = append(in.Objects, crosscheck.Object{Unstructured: &unstructured.Unstructured{Object: tree}, Namespace: "shop"})
	}
	return in
}

func problems(in crosscheck.Input) []string {
	var out []string
	cluster := crosscheck.New(in)
	for _, o := range in.Objects {
		for _, p := range cluster.Check(o.Unstructured) {
			if suggestsPort := strings.Contains(p.RemedyText(), "set targetPort"); !p.Unproven || suggestsPort { // A change is its evidence.
				out = append(out, fmt.Sprintf("%s %s: %s; %s", p.Code, p.Path, p.Rule, p.RemedyText()))
			}
		}
	}
	return out
}

func TestProblems(t *testing.T) {
	const (
		mounted = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
		http    = "ports: [{name: http, containerPort: 8080}]"
		metrics = "ports: [{name: http-metrics, containerPort: 8443}]"
		once    = "accessModes: [ReadWriteOnce]"
		remote  = "rules: [{backendRefs: [{name: api, namespace: other, port: 80}]}]"
		small   = "resources: {requests: {cpu: 600m}}"
	)
	grant := func(namespace string) string {
		return object(gateways+"ReferenceGrant", "g, namespace: other",
			"spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: "+namespace+"}], to: [{group: '', kind: Service}]}")
	}
	monitor := func(name, spec string) string {
		return object("monitoring.coreos.com/v1/ServiceMonitor", name, "spec: {"+spec+"}")
	}
	scaler := func(spec string) string {
		return object("autoscaling/v2/HorizontalPodAutoscaler", "web", "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, "+spec+"}")
	}
	// The first string is a part of the only problem, and empty for none.
	for name, c := range map[string][]string{
		"merely absent":   {"", needing("db")},
		"misspelled":      {`did you mean "db-login"?`, needing("db-lgoin"), secret("db-login")},
		"one of a series": {"", web("", "", "envFrom: [{secretRef: {name: login-1}}, {secretRef: {name: login-2}}]"), secret("login-1")},
		"an added word":   {"", claim("storageClassName: longhorn"), object("storage.k8s.io/v1/StorageClass", "longhorn-1", "provisioner: a")},
		"other namespace": {`there is one in namespace "other"`, needing("db"), secret("db, namespace: other")},
		"other kind":      {`did you mean ConfigMap "db"?`, needing("db"), object("v1/ConfigMap", "db", "data: {}")},
		"hash":            {"disableNameSuffixHash", needing("db"), secret("db-6ct58987ht")},
		"variable":        {"", needing("'${APP}-login'"), secret("db-login")},
		"made by a Job's script": {
			"", needing("db-tls"), secret("db-login"), object("v1/ConfigMap", "script", "data: {run: kubectl create secret tls db-tls}"),
			object("batch/v1/Job", "j", "spec: {template: {spec: {containers: [{volumeMounts: [{name: s}]}], volumes: [{name: s, configMap: {name: script}}]}}}"),
		},
		"made by a Job":         {"", needing("db-tls"), secret("db-login"), object("batch/v1/Job", "j", "spec: {template: {spec: {containers: [{args: [--secret=db-tls]}]}}}")},
		"unknown operator":      {"", needing("db-auth"), secret("db-login"), object("example.com/v1/Database", "db", "spec: {}")},
		"chart not available":   {"", needing("db-auth"), secret("db-login"), "unrendered db"},
		"beside such a chart":   {`did you mean "db-login"?`, needing("db-logn"), secret("db-login"), "unrendered db"},
		"database operator":     {`did you mean "db-app"?`, needing("db-ap"), object("postgresql.cnpg.io/v1/Cluster", "db", "spec: {}")},
		"key":                   {`did you mean "password"?`, web("", "", "env: [{valueFrom: {secretKeyRef: {name: db, key: pasword}}}]"), secret("db")},
		"key of an empty one":   {"", web("", "", "env: [{valueFrom: {secretKeyRef: {name: db, key: a}}}]"), object("v1/Secret", "db", "type: Opaque")},
		"subPath":               {"an empty folder", web("", "volumes: [{name: v, secret: {secretName: db}}]", "volumeMounts: [{name: v, subPath: a}]"), secret("db")},
		"class of the platform": {"", claim("storageClassName: gp2"), object("storage.k8s.io/v1/StorageClass", "gp3", "provisioner: a")},
		"merely similar":        {"", needing("db-auth"), secret("db-login")},
		"assumed object":        {"", route("rules: [{backendRefs: [{name: edge-e}]}]"), object(gateways+"Gateway", "edge", "spec: {gatewayClassName: eg}")},
		"in use elsewhere": {
			"", needing("db"), secret("db, namespace: other"),
			object("v1/Pod", "user, namespace: other", "spec: {imagePullSecrets: [{name: db}]}"),
		},
		"Secret of another": {"", needing("mssql-auth"), secret("mysql-auth"), object("v1/Pod", "user", "spec: {imagePullSecrets: [{name: mysql-auth}]}")},
		"named twice":       {`did you mean "db-login"?`, web("", "", "envFrom: [{secretRef: {name: db-login}}, {secretRef: {name: db-lgoin}}]"), secret("db-login")},
		"claim of another": {
			"", web("", "volumes: [{persistentVolumeClaim: {claimName: date}}]", ""), claim(""), object("v1/Pod", "user", "spec: {"+mounted+"}"),
		},
		"another ingress class": {
			"", object("networking.k8s.io/v1/Ingress", "web", "spec: {ingressClassName: nginx}"),
			object("networking.k8s.io/v1/IngressClass", "traefik", "spec: {}"),
		},

		"root by the pod": {"RunsAsRoot", web("", "securityContext: {runAsNonRoot: true}", "securityContext: {runAsUser: 0}")},
		"root allowed":    {"", web("", "securityContext: {runAsNonRoot: true}", "securityContext: {runAsUser: 0, runAsNonRoot: false}")},
		"single writer":   {"RolloutBlocked", web("", mounted, ""), claim(once + ", storageClassName: longhorn")},
		"unknown storage": {"", web("", mounted, ""), claim(once)},
		"file share":      {"", web("", mounted, ""), claim(once + ", storageClassName: managed-nfs")},
		"default class": {
			"RolloutBlocked", web("", mounted, ""), claim(once),
			object("storage.k8s.io/v1/StorageClass", "a, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}", "provisioner: ebs.csi.aws.com"),
		},
		"two pods, one claim": {"only one of the 2 pods", web("replicas: 2, strategy: {type: Recreate}", mounted, ""), claim("accessModes: [ReadWriteOncePod]")},
		"one pod, one claim":  {"", web("strategy: {type: Recreate}", mounted, ""), claim("accessModes: [ReadWriteOncePod]")},
		"old pod goes first":  {"", web("strategy: {rollingUpdate: {maxUnavailable: 1}}", mounted, ""), claim(once + ", storageClassName: longhorn")},
		"local volume":        {"", web("", mounted, ""), claim(once + ", storageClassName: local-path")},
		"single pod on local": {"RolloutBlocked", web("", mounted, ""), claim("accessModes: [ReadWriteOncePod], storageClassName: local-path")},

		"limit gives request": {"", web("", "", "resources: {limits: {cpu: 1}}"), quota("requests.cpu: 2")},
		"init container":      {"initContainers[0].resources: sets no requests.cpu", web("", "initContainers: [{name: i}]", small), quota("cpu: 2")},
		"replicas over quota": {"needs 2400m of requests.cpu", web("replicas: 4", "", small), quota("requests.cpu: 2")},
		"together over quota": {"spec.hard.secrets: is 1", secret("a"), secret("b"), quota("secrets: 1")},
		"above the maximum":   {"above the maximum 1", web("", "", "resources: {limits: {cpu: 2}}"), limits("type: Container, max: {cpu: 1}")},
		"above the default":   {"above the default limit 500m", web("", "", small), limits("type: Container, default: {cpu: 500m}")},
		"claim too large":     {"the claim is refused", claim("resources: {requests: {storage: 2Gi}}"), limits("type: PersistentVolumeClaim, max: {storage: 1Gi}")},
		"huge exponent":       {"", web("", "", "resources: {limits: {cpu: '1e999999999'}}"), limits("type: Container, max: {cpu: 1}")},

		"selector":        {"has tier=front", web("", "", ""), service("web", "selector: {app: web, tier: back}")},
		"labelled later":  {"", web("", "", ""), service("web-hook", "selector: {example.com/hook: ready}")},
		"elected pod":     {"", web("", "", ""), service("web", "selector: {app: web, role: primary}")},
		"operator's pods": {"", web("", "", ""), service("cache", "selector: {app: cache}"), object("example.com/v1/Redis", "cache", "spec: {}")},
		"named port":      {`use one that it has: "http"`, web("", "", http), service("web", "selector: {app: web}, ports: [{port: 80, targetPort: web}]")},
		"no target port":  {"set targetPort to 8080", web("", "", http), service("web", "selector: {app: web}, ports: [{port: 80}]")},
		"second port is undeclared": {
			"", web("", "", "ports: [{containerPort: 8150}, {containerPort: 8155}]"), service("web", "selector: {app: web}, ports: [{port: 8150}, {port: 8153}]"),
		},
		"port in the settings": {
			"", web("", "volumes: [{name: v, configMap: {name: kas}}]", http), object("v1/ConfigMap", "kas", "data: {a: 'listen :8153'}"),
			service("web", "selector: {app: web}, ports: [{port: 8153}]"),
		},
		"slip from the settings": {
			"set targetPort to 8155", web("", "volumes: [{name: v, configMap: {name: kas}}]", "ports: [{containerPort: 8150}, {containerPort: 8155}]"),
			object("v1/ConfigMap", "kas", "data: {a: 'listen :8155'}"), service("web", "selector: {app: web}, ports: [{port: 8150}, {port: 8153}]"),
		},
		"only a port for metrics":  {"", web("", "", metrics), service("web", "selector: {app: web}, ports: [{port: 443, targetPort: 9443}]")},
		"only the port of a proxy": {"", web("", "", "ports: [{containerPort: 15090}]"), service("web", "selector: {app: web}, ports: [{port: 443}]")},
		"an unlike number":         {"set targetPort to 8080", web("", "", http), service("web", "selector: {app: web}, ports: [{port: 3000}]")},
		"a forgotten target":       {"set targetPort to 3000", web("", "", "ports: [{containerPort: 3000}]"), service("web", "selector: {app: web}, ports: [{port: 80}]")},
		"unused metrics":           {"", web("", "", ""), service("web-metrics-service", "selector: {app: web}, ports: [{name: https, port: 8443, targetPort: https}]")},
		"a slip in metrics":        {`did you mean "http"`, web("", "", http), service("web-metrics", "selector: {app: web}, ports: [{port: 80, targetPort: htpp}]")},
		"scraped metrics": {
			`names port "https"`, web("", "", ""), monitor("web", "selector: {matchLabels: {app: web}}, endpoints: [{port: https}]"),
			service("web-metrics-service, labels: {app: web}", "selector: {app: web}, ports: [{name: https, port: 8443, targetPort: https}]"),
		},
		"only another protocol": {
			"", web("", "", "ports: [{containerPort: 514, protocol: UDP}]"), service("web", "selector: {app: web}, ports: [{port: 80}]"),
		},
		"moved port for metrics": {"to 8443", web("", "", metrics), service("web", "selector: {app: web}, ports: [{name: prom, port: 9090}]")},
		"Service for metrics":    {"to 8443", web("", "", metrics), service("web-metrics", "selector: {app: web}, ports: [{port: 9090}]")},
		"port of the Service":    {"to 8443", web("", "", metrics), service("web", "selector: {app: web}, ports: [{port: 8443, targetPort: 8433}]")},
		"moved beside health": {
			"set targetPort to 8080", web("", "", "ports: [{name: health, containerPort: 81}, {containerPort: 8080}]"),
			service("web", "selector: {app: web}, ports: [{port: 80}]"),
		},
		"port of the leader": {
			"SelectorUnmatched", web("", "", http), service("web", "selector: {web-leader: 'true'}, ports: [{port: 8080}]"),
			service("web-metrics", "selector: {app: web}, ports: [{port: 9090}]"),
		},
		"similar name in use": {
			`use one that it has: "http"`, web("", "", http), service("web", "selector: {app: web}, ports: [{port: 80, targetPort: http}, {port: 443, targetPort: https}]"),
		},
		"slip in a named port": {`did you mean "http"?`, web("", "", http), service("web", "selector: {app: web}, ports: [{port: 80, targetPort: htp}]")},
		"action of a load balancer": {
			"", object("networking.k8s.io/v1/Ingress", "web", "spec: {defaultBackend: {service: {name: webs, port: {name: use-annotation}}}}"),
			service("web", "ports: [{port: 80}]"),
		},
		"undeclared port":  {"", web("", "", http), service("web", "selector: {app: web}, ports: [{port: 8080}, {port: 9090}]")},
		"listener":         {`did you mean "https"?`, route("parentRefs: [{name: edge, sectionName: http}]"), gateway("edge", "protocol: HTTPS")},
		"protocol":         {"take no HTTPRoute", route("parentRefs: [{name: edge}]"), gateway("edge", "protocol: TCP")},
		"hostname":         {"spec.hostnames[0]", route("parentRefs: [{name: edge}], hostnames: [a.org]"), gateway("edge", "hostname: '*.a.org'")},
		"wildcard":         {"", route("parentRefs: [{name: edge}], hostnames: [b.a.org]"), gateway("edge", "hostname: '*.a.org'")},
		"no grant":         {"add a ReferenceGrant", route(remote), service("api, namespace: other", "ports: [{port: 80}]"), grant("third")},
		"grant":            {"", route(remote), service("api, namespace: other", "ports: [{port: 80}]"), grant("shop")},
		"monitor's labels": {`has no label "app"`, monitor("web", "selector: {matchLabels: {app: web}}"), service("web", "")},
		"pods of another name": {
			"SelectorUnmatched", web("", "", ""), object("monitoring.coreos.com/v1/PodMonitor", "queue", "spec: {selector: {matchLabels: {app: topics}}}"),
		},
		"pods of an operator": {
			"", web("", "", ""), object("monitoring.coreos.com/v1/PodMonitor", "queue", "spec: {selector: {matchLabels: {app: topics}}}"),
			object("kafka.strimzi.io/v1/Kafka", "events", "spec: {}"),
		},
		"a Service beside an operator": {
			"SelectorUnmatched", web("", "", ""), service("shop", "selector: {app: topics}"), object("kafka.strimzi.io/v1/Kafka", "events", "spec: {}"),
		},
		"monitor's namespace": {
			`leaves out namespace "shop"`, monitor("web, namespace: other", "selector: {matchLabels: {app: web}}"), service("web, labels: {app: web}", ""),
		},

		"percentage rounds up": {"any of the 2 pods", web("replicas: 2", "", ""), budget("minAvailable: 60%")},
		"none unavailable":     {"DrainBlocked spec.maxUnavailable", web("replicas: 3", "", ""), budget("maxUnavailable: 0")},
		"scaled above":         {"", web("", "", ""), scaler("minReplicas: 2"), budget("minAvailable: 1")},
		"misspelled kind":      {`did you mean "Deployment"?`, web("", "", ""), strings.Replace(scaler("minReplicas: 2"), "Deployment", "DeployMent", 1)},
		"kind in lower case":   {"", web("", "", ""), strings.Replace(scaler("minReplicas: 2"), "Deployment", "deployment", 1)},
		"scaled to zero":       {"", web("replicas: 0", "", ""), budget("minAvailable: 1")},
	} {
		got := problems(input(t, c[1:]))
		if len(got) != min(1, len(c[0])) || (len(got) == 1 && !strings.Contains(got[0], c[0])) {
			t.Errorf("%s: got %q, want %q", name, got, c[0])
		}
	}
}

func TestANamespaceIsMissingOnlyWhereTheFilesCreateTheOthers(t *testing.T) {
	for want, manifests := range map[int][]string{0: {secret("a")}, 1: {secret("a"), secret("b"), object("v1/Namespace", "store", "spec: {}")}} {
		in := input(t, manifests)
		for i := range in.Objects {
			in.Objects[i].Namespaced = true
		}
		if got := problems(in); len(got) != want {
			t.Errorf("%q: got %q, want %d", manifests, got, want)
		}
	}
}

func BenchmarkOneNamespaceWithManyMissingSecrets(b *testing.B) {
	in := crosscheck.Input{Table: references.NewTable(), Complete: true}
	for i := range 2500 {
		name := fmt.Sprintf("app%x", i*7919)
		for _, manifest := range []string{needing(name + "-missing"), secret(name), service("web", "selector: {app: web}"), budget("maxUnavailable: 1")} {
			tree, err := values.Decode([]byte(strings.ReplaceAll(manifest, "web", name)))
			if err != nil {
				b.Fatal(err)
			}
			in.Objects = append(in.Objects, crosscheck.Object{Unstructured: &unstructured.Unstructured{Object: tree}, Namespace: "shop"})
		}
	}
	for b.Loop() {
		problems(in)
	}
}
