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

// nodePort is a fixed port that a Service requests on every node.
type nodePort struct {
	number int64
	// path is the field of the Service that sets the number.
	path values.Path
}

// portConflict explains why a Service cannot get a node port.
type portConflict struct {
	// holder is the Service that has the port.
	holder *compare.Node
	// reason is a clause about the holder, such as "which keeps it".
	reason string
	remedy string
	// certainty names a fact outside the files that would resolve the conflict, if there is one.
	certainty compare.Certainty
}

// checkNodePorts reports Services that request a node port which another Service does not give up in time.
// For example, Flux applies a renamed Service before it prunes the old Service, which still has the port.
func checkNodePorts(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	var checkedServices []*compare.Node
	for _, change := range comparison.Changes {
		ports := nodePortsOf(change.After)
		if len(ports) == 0 {
			continue
		}

		for _, port := range ports {
			if port.isRequestedBy(change.Before) {
				continue
			}

			// The port may belong to a running Service, or to another Service of this change.
			candidates := slices.Concat(comparison.Base.Nodes, checkedServices)
			if conflict := findPortConflict(change.After, port, candidates); conflict != nil {
				findings = append(findings, conflict.report(ctx, comparison, change, port))
				break
			}
		}

		checkedServices = append(checkedServices, change.After)
	}

	return findings
}

// findPortConflict returns the conflict with the first candidate that keeps a Service from getting a port, or nil.
func findPortConflict(service *compare.Node, port nodePort, candidates []*compare.Node) *portConflict {
	for _, holder := range candidates {
		if !port.isRequestedBy(holder) || holder.ID == service.ID || !holder.IsKnownInBothRevisions() {
			continue
		}
		if !inSameClusterAndServer(cmp.Or(holder.InOtherRevision, holder), service) {
			continue
		}

		conflict := conflictWithHolder(service, holder, port)
		if conflict == nil {
			continue
		}

		if conflict.certainty.IsCertain() && outermostOwner(holder).ID != outermostOwner(service).ID {
			conflict.certainty = compare.CertainUnless("the two go to different clusters")
		}
		return conflict
	}

	return nil
}

// conflictWithHolder explains why the holder of a port does not give it up. It returns nil if the port becomes free.
func conflictWithHolder(service, holder *compare.Node, port nodePort) *portConflict {
	updatedHolder := holder.InOtherRevision
	if !holder.Side.IsBase || port.isRequestedBy(updatedHolder) {
		return &portConflict{holder: holder, reason: "which keeps it", remedy: "correct it to a free port"}
	}

	conflict := &portConflict{
		holder: holder,
		remedy: "keep this Service for a later commit, after " + holder.String() + " has given up the port",
	}

	deletion := holder.Deletion()
	isUpdated := deletion == nil && updatedHolder != nil
	isOrphaned := deletion == nil && updatedHolder == nil
	needsManualPrune := deletion != nil && deletion.Manual

	// The API server refuses the Service at first, which may keep the holder from being updated or deleted.
	refused := compare.RefusedObject{Node: service}
	switch {
	case isUpdated && isPortSwap(service, updatedHolder):
		conflict.reason = "which in turn waits for a port of this one"
		conflict.remedy = "first deploy a commit that moves one of the two to a free port"
	case deletion != nil && refused.BlocksDeletion(deletion):
		conflict.reason = "which is deleted only after this one is applied"
	case isUpdated && refused.BlockedNode(updatedHolder) != nil:
		conflict.reason = "which is not updated while this one is refused"
	case needsManualPrune || isOrphaned:
		conflict.reason = "which is not pruned"
		conflict.certainty = compare.CertainUnless("that is deleted by hand first")
	default:
		return nil
	}

	return conflict
}

// isPortSwap reports whether the updated holder in turn requests a port that the Service still has.
// Neither can then be updated first, unless a force setting recreates one of them.
func isPortSwap(service, updatedHolder *compare.Node) bool {
	waitsForService := slices.ContainsFunc(nodePortsOf(updatedHolder), func(port nodePort) bool {
		return port.isRequestedBy(service.InOtherRevision) && !port.isRequestedBy(updatedHolder.InOtherRevision)
	})
	return waitsForService && !service.ApplyRule().RecreatesRefused && !updatedHolder.ApplyRule().RecreatesRefused
}

// report returns the finding at the edit that requests the port.
func (c *portConflict) report(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	port nodePort,
) Finding {
	const format = "%s cannot be applied: nodePort %d is taken by %s, %s"

	service := change.After
	fault := finding.Fault{
		Code:    finding.UpdateRefused,
		Object:  finding.Object{Field: port.path.String()},
		Message: fmt.Sprintf(format, service, port.number, c.holder, c.reason),
		Remedy:  c.remedy,
	}
	edit := editCausingPaths(ctx, comparison, change, port.path)
	certainty := c.certainty.Merge(compare.CertainUnless(unknownInputCondition(comparison, service, change.Fields)))
	return objectFinding(service, edit, fault, certainty)
}

// nodePortsOf returns the fixed node ports of a Service that an owner applies. Any other object, or nil, has none.
func nodePortsOf(service *compare.Node) []nodePort {
	if service == nil || service.Kind != "Service" {
		return nil
	}

	serviceType := service.StringAt("spec", "type")
	if serviceType != "NodePort" && serviceType != "LoadBalancer" {
		return nil
	}
	if service.Role != deploy.Regular || service.Owner == nil || !service.MayBeApplied() {
		return nil
	}

	paths := []values.Path{{"spec", "healthCheckNodePort"}}
	for i := range values.MapsAt(service.Object, "spec", "ports") {
		paths = append(paths, values.Path{"spec", "ports", strconv.Itoa(i), "nodePort"})
	}

	var ports []nodePort
	for _, path := range paths {
		if number, _ := service.ValueAt(path...).(int64); number > 0 {
			ports = append(ports, nodePort{number: number, path: path})
		}
	}

	return ports
}

func (p nodePort) isRequestedBy(service *compare.Node) bool {
	return slices.ContainsFunc(nodePortsOf(service), func(other nodePort) bool { return other.number == p.number })
}

func outermostOwner(node *compare.Node) *compare.Node {
	for node.Owner != nil {
		node = node.Owner
	}

	return node
}
