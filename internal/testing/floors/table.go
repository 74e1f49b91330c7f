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
const testFloor = 10

// table is the floor plan. A package imports only packages of strictly lower floors; there is no exception list.
// The three effects below internal/render stand one floor above the others since they speak in render's types.
// A path that ends in /* covers every package directly below it. Every row has its package: a package that is only
// planned has no row yet.
func table() []room { //nolint:funlen // it is as long as the house has rooms
	return []room{
		{path: "api/apps/v2alpha1", floor: 0, nature: words},
		{path: "api/harbor/v1alpha1", floor: 0, nature: words},
		{path: "api/policy/v1alpha1", floor: 0, nature: words},
		{path: "config/crd", floor: 0, nature: pure},
		{path: "docs", floor: 0, nature: pure},
		{path: "internal/runtime/outcome", floor: 0, nature: pure},
		{path: "internal/values", floor: 0, nature: pure},
		{path: "internal/kube/object", floor: 0, nature: pure},
		{path: "internal/finding", floor: 0, nature: pure},
		{path: "internal/runtime/turns", floor: 0, nature: pure},
		{path: "internal/gitlab/secretgen/*", floor: 0, nature: pure},

		{path: "internal/kube/builtin", floor: 1, nature: pure},
		{path: "internal/runtime/boundary", floor: 1, nature: pure},
		{path: "internal/chart", floor: 1, nature: pure},
		{path: "internal/repo/build", floor: 1, nature: pure},
		{path: "internal/gitops/applicationset", floor: 1, nature: pure},
		{path: "internal/gitlab/version", floor: 1, nature: pure},
		{path: "internal/gitlab/upgrade", floor: 2, nature: pure},
		{path: "internal/gitlab/derive", floor: 1, nature: pure},
		{path: "internal/runtime/condition", floor: 1, nature: pure},
		{path: "internal/kube/readiness", floor: 1, nature: pure},
		{path: "internal/kube/definition", floor: 1, nature: pure},
		{path: "internal/gitlab/secretgen/secretsyml", floor: 1, nature: pure},
		{path: "internal/gitlab/tableset", floor: 1, nature: pure},
		{path: "internal/runtime/egress", floor: 1, nature: effect},
		{path: "internal/chart/schema/reads", floor: 1, nature: pure},
		{path: "internal/gitlab/rules", floor: 1, nature: pure},

		{path: "internal/chart/schema", floor: 2, nature: pure},
		{path: "internal/policy", floor: 2, nature: pure},
		{path: "internal/gitlab/secretgen", floor: 2, nature: pure},
		// Helm's lookup seam names a type of the dynamic client, and the scheme knows the built-in kinds; neither makes a client.
		{path: "internal/render", floor: 2, nature: pure, also: []string{"k8s.io/client-go/dynamic", "k8s.io/client-go/kubernetes/scheme"}},
		{path: "internal/runtime/apply", floor: 2, nature: effect},
		{path: "internal/runtime/refs", floor: 2, nature: effect},
		{path: "internal/runtime/reconciler", floor: 2, nature: effect},
		{path: "internal/runtime/certs", floor: 2, nature: effect},
		{path: "internal/chart/pull", floor: 2, nature: effect},
		{path: "internal/harborclient", floor: 2, nature: effect},
		{path: "internal/harbor/rules", floor: 2, nature: pure},
		{path: "internal/gitlab/tables", floor: 2, nature: mixed},

		{path: "internal/chart/pull/once", floor: 3, nature: mixed},
		{path: "internal/gitops/admission", floor: 5, nature: mixed},

		{path: "internal/chartcheck", floor: 3, nature: pure},
		{path: "internal/gitlab/plan", floor: 4, nature: pure},
		{path: "internal/gitops", floor: 4, nature: pure},
		{path: "internal/render/capabilities", floor: 3, nature: effect},
		{path: "internal/render/hookexec", floor: 3, nature: effect},
		{path: "internal/render/sandbox", floor: 3, nature: effect},

		{path: "internal/harbor/connection", floor: 3, nature: mixed},
		{path: "internal/harbor/lifecycle", floor: 4, nature: mixed},
		{path: "internal/harbor/kind", floor: 5, nature: mixed},

		{path: "internal/gitlab/kinds", floor: 5, nature: pure},
		{path: "internal/gitlab/facts", floor: 5, nature: mixed},
		{path: "internal/gitlab/release", floor: 5, nature: mixed},

		{path: "internal/gitlab/admit", floor: 6, nature: pure},

		{path: "webhooks", floor: 7, nature: door, also: []string{
			"sigs.k8s.io/controller-runtime/pkg/webhook", "sigs.k8s.io/controller-runtime/pkg/log",
		}},
		{path: "internal/cli", floor: 7, nature: door},
		{path: "internal/controller/*", floor: 7, nature: mixed},

		{path: "internal/operator", floor: 8, nature: mixed},
		{path: "cmd/manager", floor: 9, nature: mixed},
		{path: "cmd/portcullis", floor: 9, nature: door},
		{path: "webhooks/generate", floor: 9, nature: door},
		{path: "config/generate", floor: 9, nature: mixed},
		{path: "scripts/*", floor: 9, nature: mixed},

		{path: "internal/testing/*", floor: testFloor, nature: mixed},
		{path: "internal/testing/floors", floor: testFloor, nature: mixed},
	}
}

// cone is a package and everything below it.
type cone struct {
	root string
	// reaches are the only effects that it may reach.
	reaches []string
}

// sealedCones are the packages from which no effect may be reached, however many imports lie between: the webhook cannot pull a chart,
// and the offline command cannot touch a cluster even by mistake. Its program alone may pull charts, when a flag says so.
func sealedCones() []cone {
	return []cone{
		{root: "webhooks"},
		{root: "internal/gitlab/admit"},
		{root: "internal/gitlab/plan"},
		{root: "internal/gitops"},
		{root: "internal/cli"},
		{root: "cmd/portcullis", reaches: []string{"internal/chart/pull"}},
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
