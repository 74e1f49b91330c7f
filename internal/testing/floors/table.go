package floors

// nature says what a package may touch, besides the floors below it.
type nature int

const (
	// pure takes values and returns values: it imports pure packages only and nothing that reaches out.
	pure nature = iota
	// words is a published API group: pure, and free of third-party code but the Kubernetes type libraries.
	words
	// effect touches the cluster, the network, a process or a disk. It knows no kind of ours, so no API group.
	effect
	// door speaks to the outside (HTTP, files, standard output) but decides nothing and reaches no cluster.
	door
	// mixed puts pure packages and effects together: engines, reconcilers, the assembly and the manager.
	mixed
)

// room is one row of the table: a package, its floor and what it may touch.
type room struct {
	path   string
	floor  int
	nature nature
	// also lists third-party packages (and what is below them) this package may use although its nature forbids them.
	also []string
}

// testFloor is above everything: what only tests use is imported by no package of the product.
const testFloor = 100

// table is the floor plan. A package imports only packages of strictly lower floors; there is no exception list.
// A path that ends in /* covers every package directly below it. Every row has its package: a package that is only
// planned has no row yet.
func table() []room {
	return []room{
		{path: "internal/object", floor: 0, nature: pure},
		{path: "internal/values", floor: 0, nature: pure},
		{path: "internal/memo", floor: 0, nature: pure},
		{path: "internal/parallel", floor: 0, nature: pure},
		{path: "internal/repo/convention", floor: 0, nature: pure},
		{path: "internal/finding", floor: 1, nature: pure},
		{path: "internal/finding/accept", floor: 2, nature: pure},
		{path: "internal/deploy", floor: 1, nature: pure},
		{path: "internal/deploy/helm", floor: 2, nature: pure},
		{path: "internal/deploy/argocd", floor: 3, nature: pure},
		{path: "internal/deploy/flux", floor: 3, nature: pure},
		{path: "internal/deploy/tools", floor: 4, nature: pure},

		{path: "api/apps/v2alpha1", floor: 5, nature: words},
		{path: "api/harbor/v1alpha1", floor: 5, nature: words},
		{path: "api/policy/v1alpha1", floor: 5, nature: words},
		{path: "config/crd", floor: 5, nature: pure},
		{path: "docs", floor: 5, nature: pure},
		{path: "internal/budget", floor: 5, nature: pure},
		{path: "internal/chart/schema/reads", floor: 5, nature: pure},
		{path: "internal/gitlabchart/versioning", floor: 5, nature: pure},
		{path: "internal/gitlab/inventory", floor: 5, nature: pure},
		{path: "internal/kube/undo", floor: 5, nature: pure},
		{path: "internal/gitlab/secretgen/*", floor: 5, nature: pure},
		{path: "internal/harbor/wake", floor: 6, nature: mixed},
		{path: "internal/harborclient", floor: 5, nature: effect},
		{
			path:   "internal/kube/apiserver",
			floor:  5,
			nature: pure,
			also:   []string{"k8s.io/client-go/applyconfigurations", "k8s.io/client-go/kubernetes/scheme"},
		},
		{path: "internal/kube/builtin", floor: 5, nature: pure},
		{path: "internal/lint/diskcache", floor: 5, nature: effect},
		{path: "internal/repo/remote", floor: 5, nature: pure},
		{path: "internal/repo/uncloned", floor: 0, nature: pure},
		{path: "internal/runtime/certs", floor: 5, nature: effect},
		{path: "internal/runtime/egress", floor: 5, nature: effect},
		{path: "internal/runtime/kubeconfig", floor: 5, nature: effect},
		{path: "internal/runtime/outcome", floor: 4, nature: pure},
		{path: "internal/runtime/turns", floor: 5, nature: pure},

		{path: "internal/chart", floor: 6, nature: pure},
		{path: "internal/gitlab/derive", floor: 6, nature: pure},
		{path: "internal/gitlabchart/layout", floor: 5, nature: pure},
		{path: "internal/gitlabchart/removal", floor: 6, nature: pure},
		{path: "internal/gitlab/secretgen/secretsyml", floor: 6, nature: pure},
		{path: "internal/gitlab/tableset", floor: 6, nature: pure},
		{path: "internal/gitlab/version", floor: 6, nature: pure},
		{path: "internal/repo/applicationset", floor: 6, nature: pure},
		{path: "internal/harbor/status", floor: 7, nature: pure},
		{path: "internal/harbor/ownership", floor: 6, nature: mixed},
		{path: "internal/kube/diff", floor: 6, nature: pure},
		{path: "internal/kube/readiness", floor: 6, nature: pure},
		{path: "internal/kube/references", floor: 7, nature: pure},
		{path: "internal/render/templates", floor: 6, nature: pure},
		{path: "internal/repo/gitfs", floor: 6, nature: effect},
		{path: "internal/repo/resourceset", floor: 6, nature: pure},
		{path: "internal/runtime/boundary", floor: 6, nature: pure},
		{path: "internal/runtime/condition", floor: 5, nature: pure},
		{path: "internal/runtime/reconciler", floor: 6, nature: effect},
		{path: "internal/runtime/refs", floor: 6, nature: effect},

		{path: "internal/chart/pull", floor: 7, nature: effect},
		{path: "internal/chart/schema", floor: 7, nature: pure},
		{path: "internal/gitlabchart/binding", floor: 8, nature: pure},
		{path: "internal/gitlab/health", floor: 8, nature: pure},
		{path: "internal/gitlab/rules", floor: 7, nature: pure},
		{path: "internal/gitlab/secretgen", floor: 7, nature: pure},
		{path: "internal/gitlab/tables", floor: 7, nature: mixed},
		{path: "internal/gitlab/upgrade", floor: 7, nature: pure},
		{path: "internal/harbor/connection", floor: 7, nature: mixed},
		{path: "internal/kube/crosscheck", floor: 8, nature: pure},
		{path: "internal/kube/definition", floor: 7, nature: pure},
		{path: "internal/kube/hazard", floor: 7, nature: pure},
		{path: "internal/lint/replay", floor: 7, nature: pure},
		{path: "internal/repo/argoinstall", floor: 7, nature: pure},
		{path: "internal/repo/argosource", floor: 7, nature: pure},
		{path: "internal/repo/clone", floor: 7, nature: mixed},
		{path: "internal/runtime/apply", floor: 7, nature: effect},
		{path: "internal/runtime/statemetrics", floor: 7, nature: effect},
		{path: "webhooks", floor: 7, nature: door, also: []string{
			"sigs.k8s.io/controller-runtime/pkg/webhook", "sigs.k8s.io/controller-runtime/pkg/log",
		}},

		{path: "internal/chart/pull/once", floor: 8, nature: mixed},
		{path: "internal/gitlabchart/settings", floor: 8, nature: pure},
		{path: "internal/gitlab/decision", floor: 8, nature: pure},
		{path: "internal/harbor/rules", floor: 8, nature: pure},
		{path: "internal/kube/gitopscrds", floor: 8, nature: pure},
		{path: "internal/kube/objectcheck", floor: 8, nature: pure},
		{path: "internal/policy", floor: 8, nature: pure},
		// The scheme knows the built-in kinds, and makes no client.
		{path: "internal/render", floor: 8, nature: pure, also: []string{"k8s.io/client-go/kubernetes/scheme"}},
		{path: "internal/repo/build", floor: 8, nature: pure},
		{path: "internal/runtime/openapi", floor: 8, nature: effect},

		{path: "internal/chartcheck", floor: 9, nature: pure},
		{path: "internal/harbor/admission", floor: 9, nature: mixed},
		{path: "internal/harbor/importer", floor: 9, nature: mixed},
		{path: "internal/harbor/lifecycle", floor: 9, nature: mixed},
		{path: "internal/policy/validating", floor: 9, nature: pure},
		{path: "internal/render/capabilities", floor: 9, nature: effect},
		{path: "internal/render/hookexec", floor: 9, nature: effect},
		{path: "internal/render/sandbox", floor: 9, nature: effect},
		{path: "internal/repo", floor: 9, nature: pure},

		{path: "internal/gitlabchart", floor: 10, nature: pure},
		{path: "internal/harbor/kind", floor: 10, nature: mixed},
		{path: "internal/policy/enforce", floor: 10, nature: pure},

		{path: "internal/gitlab/notices", floor: 11, nature: pure},
		{path: "internal/gitlab/plan", floor: 11, nature: pure},
		{path: "internal/gitops", floor: 11, nature: pure},

		{path: "internal/gitlab/facts", floor: 12, nature: mixed},
		{path: "internal/gitlab/kinds", floor: 12, nature: pure},
		{path: "internal/gitlab/release", floor: 12, nature: mixed},
		{path: "internal/gitlab/status", floor: 12, nature: pure},
		{path: "internal/gitops/admission", floor: 12, nature: mixed},
		{path: "internal/lint", floor: 12, nature: pure},

		{path: "internal/gitlab/storeddata", floor: 13, nature: mixed},
		{path: "internal/gitlab/admit", floor: 13, nature: pure},
		{path: "internal/lint/argocdchecks", floor: 13, nature: pure},
		{path: "internal/lint/admissionpolicy", floor: 13, nature: pure},
		{path: "internal/lint/compare", floor: 13, nature: pure},
		{path: "internal/lint/exported", floor: 13, nature: pure},
		{path: "internal/lint/fleet", floor: 13, nature: pure},
		{path: "internal/lint/fluxchecks", floor: 13, nature: pure},
		{path: "internal/lint/report", floor: 13, nature: pure},

		{path: "internal/gitlab/addon", floor: 14, nature: mixed},
		{path: "internal/lint/changechecks", floor: 14, nature: pure},
		{path: "internal/lint/checks", floor: 14, nature: pure},
		{path: "internal/lint/config", floor: 14, nature: pure},
		{path: "internal/harbor/plan", floor: 14, nature: mixed},

		{path: "internal/controller/*", floor: 15, nature: mixed},
		{path: "internal/cli/offline", floor: 15, nature: pure},
		{path: "internal/lint/diffreport", floor: 15, nature: pure},
		{path: "internal/lint/workspace", floor: 15, nature: pure},

		{path: "internal/cli", floor: 16, nature: door},
		{path: "internal/operator", floor: 16, nature: mixed},

		{path: "cmd/manager", floor: 17, nature: mixed},
		{path: "cmd/portcullis", floor: 17, nature: door},
		{path: "cmd/portcullis-comment", floor: 17, nature: door},
		{path: "config/generate", floor: 17, nature: mixed},
		{path: "scripts/*", floor: 17, nature: mixed},
		{path: "webhooks/generate", floor: 17, nature: door},
		{path: "webhooktest", floor: 17, nature: mixed},

		{path: "internal/testing/*", floor: testFloor, nature: mixed},
	}
}

// cone is a package and everything below it.
type cone struct {
	root string
	// reaches are the only effects that it may reach.
	reaches []string
}

// sealedCones are the packages from which no effect may be reached, however many imports lie between: the webhook
// cannot pull a chart, and the offline command cannot touch a cluster even by mistake. Its program alone may pull
// charts, when a flag says so, run git, keep a cache and list a cluster for status; import harbor and plan harbor read
// a Harbor. The latter links the Harbor reconcilers, and gives them a cluster in memory.
func sealedCones() []cone {
	return []cone{
		{root: "webhooks"},
		{root: "internal/gitlab/admit"},
		{root: "internal/gitlab/plan"},
		{root: "internal/gitops"},
		{root: "internal/lint"},
		{root: "internal/lint/fleet"},
		{
			root:    "internal/cli",
			reaches: []string{"internal/harborclient", "internal/runtime/reconciler", "internal/runtime/refs"},
		},
		{
			root: "cmd/portcullis",
			reaches: []string{
				"internal/chart/pull",
				"internal/harborclient",
				"internal/lint/diskcache",
				"internal/repo/gitfs",
				"internal/runtime/kubeconfig",
				"internal/runtime/reconciler",
				"internal/runtime/refs",
			},
		},
	}
}

// forbidden lists what a package of this nature may not import from outside the module, with what is below each entry.
func (n nature) forbidden() []string {
	clients := []string{"k8s.io/client-go", "sigs.k8s.io/controller-runtime"}
	switch n {
	case pure, words:
		return append(clients, "os", "net", "log", "math/rand", "syscall")
	case door:
		return clients
	case effect, mixed:
	}
	return nil
}

// harmless lists packages below a forbidden one that only take text apart.
func harmless() []string { return []string{"net/netip", "net/url", "net/mail"} }

// allowed lists the only third-party packages a published API group may use; nil means no such limit.
func (n nature) allowed() []string {
	if n != words {
		return nil
	}
	return []string{
		"k8s.io/apimachinery",
		"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1",
	}
}
