package changechecks

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// keeper corrects the advice to keep an object of the base where following it would not keep the data in use.
type keeper struct {
	workloads []*compare.Change
	// containers are the Namespaces and CRDs that the change deletes.
	containers []*compare.Node
}

func newKeeper(c *compare.Comparison) keeper {
	k := keeper{workloads: continuedWorkloads(c)}
	for _, n := range c.Base.Nodes {
		if deploy.IsNamespaceOrCRD(n.Unstructured) && n.HoldsData() && n.Deletion() != nil {
			k.containers = append(k.containers, n)
		}
	}
	return k
}

// remedy returns the advice for an object, which its setting keeps, with what else has to be kept.
func (k keeper) remedy(n *compare.Node, setting, advice string) string {
	if user := k.startsWithout(n); user != nil {
		withdrawal := "keep it mounted: "
		if n.Kind != kindClaim {
			withdrawal = "keep its name: "
		}
		if byHelmCommand(n.Release) {
			return withdrawal + user.String() + " would start without the data"
		}
		return withdrawal + setting + " saves the data, but " + user.String() + " starts without it"
	}
	steps := []string{advice}
	for _, container := range k.containers {
		if keep := container.Deletion().Keep; keep != "" && keep != setting && contains(container, n) {
			steps = append(steps, keep)
		}
	}
	return strings.Join(steps, ", and first deploy ")
}

// startsWithout returns a workload of the new revision that goes on without the data of a claim or StatefulSet of the base, or nil.
func (k keeper) startsWithout(n *compare.Node) *compare.Node {
	i := slices.IndexFunc(k.workloads, func(ch *compare.Change) bool {
		if n.Kind != kindClaim {
			return ch.Before == n && hazard.EmptyVolumes(n.Unstructured, ch.After.Unstructured) != ""
		}
		return hazard.WritesTo(ch.Before.Unstructured, n.ID.Name) && claimOf(ch.Before, n.ID.Name) == n
	})
	if i < 0 || stillWritten(k.workloads[i], n.ID.Name) || !sharesIdentity(k.workloads[i].Before, k.workloads[i].After) {
		return nil
	}
	return k.workloads[i].After
}

// contains reports whether Kubernetes deletes an object together with a Namespace or a CRD.
func contains(container, n *compare.Node) bool {
	if container.Kind == deploy.KindNamespace {
		return container.ID.Name == n.ID.Namespace && container.Beside(n)
	}
	crd := definition.ReadCRD(container.Unstructured)
	return crd != nil && crd.Kind == n.ID.GroupKind && container.Beside(n)
}

// annotateByHand is the advice for an object that only an install renders. Deploying its annotation is an upgrade, which deletes it.
func annotateByHand(n *compare.Node) string {
	annotation := strings.Replace(n.Delete().KeepAnnotation, ": ", "=", 1)
	moment := "merge"
	if byHelmCommand(n.Release) {
		moment = "upgrade"
	}
	return `run "kubectl annotate ` + hazard.Target(n.Unstructured) + " " + annotation + `" before the ` + moment
}
