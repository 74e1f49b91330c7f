package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// nodePort is a port that a Service asks for on every node.
type nodePort struct {
	number int64
	path   values.Path
}

// nodePortsOf returns those of an object, which may be nil.
func nodePortsOf(n *compare.Node) []nodePort {
	if n == nil || n.Kind != "Service" ||
		!slices.Contains([]string{"NodePort", "LoadBalancer"}, n.StringAt("spec", "type")) {
		return nil
	}
	if n.Role != deploy.Regular || n.Owner == nil || !n.MayBeApplied() {
		return nil
	}

	paths := []values.Path{{"spec", "healthCheckNodePort"}}
	for i := range values.MapsAt(n.Object, "spec", "ports") {
		paths = append(paths, values.Path{"spec", "ports", strconv.Itoa(i), "nodePort"})
	}

	var out []nodePort
	for _, path := range paths {
		if number, _ := n.ValueAt(path...).(int64); number > 0 {
			out = append(out, nodePort{number, path})
		}
	}

	return out
}

func (p nodePort) heldBy(n *compare.Node) bool {
	return slices.ContainsFunc(nodePortsOf(n), func(other nodePort) bool { return other.number == p.number })
}

// takenNodePorts finds the Services that ask for a port which another one has, and does not give up in time.
func takenNodePorts(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	var newcomers []*compare.Node
	for _, ch := range c.Changes {
		n := ch.After
		for _, port := range nodePortsOf(n) {
			if port.heldBy(ch.Before) {
				continue
			}
			if f, unless := portConflict(n, port, slices.Concat(c.Base.Nodes, newcomers)); f.Message != "" {
				f.Code, f.Object = finding.UpdateRefused, finding.Object{Field: port.path.String()}
				f.Message = fmt.Sprintf("%s cannot be applied: %s", n, f.Message)
				out = append(out, objectFinding(n, editCausingPaths(ctx, c, ch, port.path), f, compare.CertainUnless(unless, unknownInputCondition(c, n, ch.Fields))))
				break
			}
		}

		if len(nodePortsOf(n)) > 0 {
			newcomers = append(newcomers, n)
		}
	}

	return out
}

// portConflict has no Message if none of some objects, of either revision, stands in the way of a port.
func portConflict(n *compare.Node, port nodePort, others []*compare.Node) (f finding.Fault, unless string) {
	for _, holder := range others {
		if !port.heldBy(holder) || holder.ID == n.ID || !inSameClusterAndServer(cmp.Or(holder.InOtherRevision, holder), n) ||
			!holder.IsKnownInBothRevisions() {
			continue
		}
		f, unless = keepsPort(holder, n, port)
		if f.Message == "" {
			continue
		}
		f.Message = fmt.Sprintf("nodePort %d is taken by %s%s", port.number, holder, f.Message)
		if outermost(holder).ID != outermost(n).ID {
			unless = cmp.Or(unless, "the two go to different clusters")
		}
		return f, unless
	}

	return finding.Fault{}, ""
}

// keepsPort says, as the end of a sentence, why a Service does not give a port to another one. It
// has no Message if it does.
func keepsPort(holder, n *compare.Node, port nodePort) (f finding.Fault, unless string) {
	next := holder.InOtherRevision
	if !holder.Side.IsBase || port.heldBy(next) {
		return finding.Fault{Message: ", which keeps it", Remedy: "correct it to a free port"}, ""
	}

	refused := compare.RefusedObject{Node: n}
	d := holder.Deletion()
	f.Remedy = "keep this Service for a later commit, after " + holder.String() + " has given up the port"
	switch {
	case d == nil && swapsPorts(n, next):
		f.Message = ", which in turn waits for a port of this one"
		f.Remedy = "first deploy a commit that moves one of the two to a free port"
	case d != nil && refused.BlocksDeletion(d):
		f.Message = ", which is deleted only after this one is applied"
	case d == nil && next != nil && refused.BlockedNode(next) != nil:
		f.Message = ", which is not updated while this one is refused"
	case d != nil && d.Manual, d == nil && next == nil:
		f.Message = ", which is not pruned"
		unless = "that is deleted by hand first"
	}

	return f, unless
}

// swapsPorts reports whether a Service of the new revision, which may be nil, asks for a port that
// another one still has.
func swapsPorts(n, other *compare.Node) bool {
	asks := slices.ContainsFunc(nodePortsOf(other), func(p nodePort) bool {
		return p.heldBy(n.InOtherRevision) && !p.heldBy(other.InOtherRevision)
	})
	return asks && !n.ApplyRule().RecreatesRefused && !other.ApplyRule().RecreatesRefused
}

func outermost(n *compare.Node) *compare.Node {
	for n.Owner != nil {
		n = n.Owner
	}
	return n
}
