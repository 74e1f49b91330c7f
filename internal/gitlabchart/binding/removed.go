package binding

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// acceptServerPrefix starts the AnnotationAccept entry that allows a removal, such as "server.gitlab-postgresql".
const acceptServerPrefix = "server."

// Removal is a server of the release, such as the bundled PostgreSQL, that an update removes while GitLab needs it.
// Either Host and Clients are set, or Data is.
type Removal struct {
	// AcceptedBy selects whether the finding suggests the annotation or the command-line flag.
	AcceptedBy AcceptedBy
	// Annotation is the current value of AnnotationAccept, whose entries the finding's advice keeps.
	Annotation string
	// Service is the name of the server's Service.
	Service string
	// Host is the name under which the server still appears in the configuration.
	Host string
	// Clients lists the components that are still configured to connect to the server.
	Clients []string
	// Data describes the data that the server holds until this update, such as "the database".
	Data string
	// RunningVersion is set if the user should pin this version to move off the server.
	RunningVersion string
	// ComesWithVersion means that the operator would move off the server and change the version in one step. No entry
	// of AnnotationAccept allows that, so the finding suggests none.
	ComesWithVersion bool
}

// StillUsed returns the removed servers that the new objects of a release are still configured to connect to.
func StillUsed(servers []removal.Server, newObjects []*unstructured.Unstructured, namespace string) []Removal {
	if len(servers) == 0 {
		return nil
	}

	r := new(Files).newReader(newObjects, namespace)
	for _, server := range servers {
		r.removedServices = append(r.removedServices, server.Service.GetName())
	}

	addresses := r.findAddresses(r.findClients())
	bindings := r.Of(newObjects, namespace)
	runsGitaly := len(r.gitalyStatefulSets()) > 0

	var removals []Removal
	for _, server := range servers {
		if runsGitaly && slices.ContainsFunc(server.Workloads, bindings.ReportsRenameOf) {
			continue // Gitaly is renamed instead of removed, and Compare reports that.
		}

		removed := Removal{Service: server.Service.GetName()}
		for _, address := range addresses {
			if address.Service == removed.Service {
				removed.Host = address.Host
				removed.Clients = append(removed.Clients, address.Client)
			}
		}

		if len(removed.Clients) > 0 {
			removals = append(removals, removed)
		}
	}

	return removals
}

// RemovedWithData returns the servers that hold a database or objects until the same update that removes them.
// If the update is an upgrade to a chart without these servers, they cannot be brought back to copy the data.
func RemovedWithData(servers []removal.Server, changes []Change) []Removal {
	return removedIf(leavesDataOn, servers, changes)
}

// RemovedInUse returns the servers that the running pods use until the same update that removes them.
// Unlike RemovedWithData, it includes Redis, Gitaly, and a change whose loss of data the user can accept.
func RemovedInUse(servers []removal.Server, changes []Change) []Removal {
	return removedIf(disconnectsFrom, servers, changes)
}

// removedIf returns a Removal for each server that at least one change leaves.
func removedIf(leaves func(Change, removal.Server) bool, servers []removal.Server, changes []Change) []Removal {
	var removals []Removal
	for _, server := range servers {
		changesByKind := map[Kind][]Change{}
		for _, change := range changes {
			if leaves(change, server) {
				changesByKind[change.Kind] = append(changesByKind[change.Kind], change)
			}
		}

		if data := describeData(changesByKind); data != "" {
			removals = append(removals, Removal{Service: server.Service.GetName(), Data: data})
		}
	}
	return removals
}

// describeData names the data that some changes move, or returns "" if there is none.
func describeData(changesByKind map[Kind][]Change) string {
	var subjects []string
	for _, kind := range []Kind{Database, Redis, GitalyStorage, ObjectStore, RegistryStorage} {
		if len(changesByKind[kind]) > 0 {
			subjects = append(subjects, rules()[kind].subjectFor(changesByKind[kind]))
		}
	}
	return strings.Join(subjects, ", and ")
}

// leavesDataOn reports whether the old location of a change is a PostgreSQL database or a MinIO store on the server.
// A refused change does not count, because it has its own error already.
func leavesDataOn(change Change, server removal.Server) bool {
	isPostgreSQL := change.Kind == Database && change.From.Port != "" // ClickHouse is recorded without a port.
	isDatabaseOnServer := isPostgreSQL && change.From.Host == server.Service.GetName()
	return !change.Refused && (isDatabaseOnServer || isMinIOStoreOn(change.From, server))
}

// disconnectsFrom reports whether the old location of a change is any database or store on the server.
func disconnectsFrom(change Change, server removal.Server) bool {
	service := server.Service.GetName()
	namesServiceOrItsPod := func(host string) bool {
		pod, domain, _ := strings.Cut(host, ".")
		return host == service || (domain == service && podOrdinal.MatchString(pod))
	}

	hosts := append(strings.Split(change.From.Nodes, ","), change.From.Host)
	isNamedByHost := slices.ContainsFunc(hosts, namesServiceOrItsPod)
	return isNamedByHost || isMinIOStoreOn(change.From, server) || leavesGitaly(change, server)
}

// leavesGitaly reports whether a storage moves from a pod of the server to a Gitaly outside the release.
func leavesGitaly(change Change, server removal.Server) bool {
	if change.Kind != GitalyStorage || change.From.Type != typePod || change.To.Type != typeAddress {
		return false
	}

	statefulSet := podOrdinal.ReplaceAllString(change.From.Name, "")
	return slices.ContainsFunc(server.Workloads, func(workload *unstructured.Unstructured) bool {
		return workload.GetName() == statefulSet
	})
}

func isMinIOStoreOn(place Place, server removal.Server) bool {
	return server.IsMinIO() && place.Type == typeMinIO
}

// Accepted reports whether the given value of AnnotationAccept allows the removal.
func (r Removal) Accepted(annotation string) bool {
	return slices.Contains(Entries(annotation), acceptServerPrefix+r.Service)
}

// Fault returns the error for the removal, whose field the caller must set. The message quotes no chart values.
func (r Removal) Fault() finding.Fault {
	acceptEntry := acceptServerPrefix + r.Service
	fault := finding.Fault{Code: finding.ServerRemoved, Transition: true}

	if r.Data != "" {
		fault.Message = "the upgrade removes the server behind Service " + r.Service +
			", which the running release uses as " + r.Data
		fault.Remedy = r.adviseMovingFirst()
		if r.ComesWithVersion {
			return fault
		}
		return fault.WithFix(r.AcceptedBy.Fix("if the data is moved already", r.Annotation, acceptEntry))
	}

	fault.Message = "the change removes the server behind Service " + r.Service +
		", which is still in the configuration of " + joinNames(r.Clients)
	return fault.Advise("keep the server").
		Advise("first point GitLab to another server or turn off the feature that uses it").
		WithFix(r.AcceptedBy.Fix("if the Service is provided outside the release", r.Annotation, acceptEntry))
}

func (r Removal) adviseMovingFirst() string {
	if r.RunningVersion == "" {
		return "move GitLab to the new server with the running version first, and upgrade once that works"
	}
	return "set spec.version to " + r.RunningVersion + " (the running version) with type Static, " +
		"revert any values that need the newer chart, move GitLab to the new server, and upgrade once that works"
}

// Cause returns the path of the user's value that names the server's host, or else of a value that turns the server
// off, such as postgresql.install. It returns nil if the user has written neither.
func (r Removal) Cause(effective values.Effective) values.Path {
	if r.Host == "" {
		return nil
	}

	for _, leaf := range effective.Leaves() {
		if leaf.Origin.Field != "" && values.AnyString(leaf.Value, r.isHostIn) {
			return leaf.Path
		}
	}

	for shortName, advice := range bundledServiceAdvice() {
		if !strings.HasSuffix(r.Service, "-"+shortName) {
			continue
		}

		for _, dottedPath := range advice.causes {
			path := values.Path(strings.Split(dottedPath, "."))
			value, isSet := effective.Lookup(path)
			if isSet && value != true && effective.Origin(path).Field != "" {
				return path
			}
		}
	}

	return nil
}

// isHostIn reports whether the server's host is a whole word of a text, as "cache" is in "redis://cache:6379".
func (r Removal) isHostIn(text string) bool {
	words := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(":/@ ", c) })
	return slices.Contains(words, r.Host)
}
