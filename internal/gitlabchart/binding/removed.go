package binding

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// acceptServer and the name of a Service are the entry of AnnotationAccept that lets a change remove it.
const acceptServer = "server."

// Removal is a server that a change removes while GitLab needs it.
type Removal struct {
	AcceptedBy AcceptedBy
	Service    string
	// Host is its name in the configuration of the Clients, which are still told to use it.
	Host    string
	Clients []string
	// Data is set instead where GitLab leaves the server only with this change. It names what is kept there.
	Data string
}

// StillUsed returns the servers that the new objects of a release are told to use, although they
// replace those that provided them.
func StillUsed(servers []removal.Server, after []*unstructured.Unstructured, namespace string) []Removal {
	if len(servers) == 0 {
		return nil
	}

	r := new(Files).reader(after, namespace)
	for _, server := range servers {
		r.removed = append(r.removed, server.Service.GetName())
	}

	addresses := r.addresses(r.clients())
	places := r.Of(after, namespace)
	var out []Removal
	for _, server := range servers {
		if len(r.gitalies()) > 0 && slices.ContainsFunc(server.Workloads, places.ReportsRenameOf) {
			continue
		}
		found := Removal{Service: server.Service.GetName()}
		for _, a := range addresses {
			if a.Service == found.Service {
				found.Host, found.Clients = a.Host, append(found.Clients, a.Client)
			}
		}
		if len(found.Clients) > 0 {
			out = append(out, found)
		}
	}

	return out
}

// LeftTooLate returns the servers that held a database or objects until the very change that
// removes them. Where that change is an upgrade to a chart without them, nothing brings them back
// if the data was not copied.
func LeftTooLate(servers []removal.Server, changes []Change) []Removal {
	var out []Removal
	for _, server := range servers {
		byKind := map[Kind][]Change{}
		for _, c := range changes {
			database := c.Kind == Database && c.From.Host == server.Service.GetName() && c.From.Port != ""
			// A refused change has its error.
			if !c.Refused && (database || (server.IsMinIO() && c.From.Type == typeMinIO)) {
				byKind[c.Kind] = append(byKind[c.Kind], c)
			}
		}

		var data []string
		for _, kind := range []Kind{Database, ObjectStore, RegistryStorage} {
			if len(byKind[kind]) > 0 {
				data = append(data, rules()[kind].name(byKind[kind]))
			}
		}

		if len(data) > 0 {
			out = append(out, Removal{Service: server.Service.GetName(), Data: strings.Join(data, ", and ")})
		}
	}

	return out
}

// Accepted reports whether the value of AnnotationAccept lets the server go.
func (r Removal) Accepted(annotation string) bool {
	return slices.Contains(Entries(annotation), acceptServer+r.Service)
}

// Fault returns the finding without its field. It names the Service and components, and no value.
func (r Removal) Fault() finding.Fault {
	entry := acceptServer + r.Service
	f := finding.Fault{Code: finding.ServerRemoved, Transition: true}
	if r.Data != "" {
		f.Message = "the upgrade removes the server behind Service " + r.Service + ", which the running release uses as " + r.Data
		f.Remedy = "move GitLab to the new server with the running version first, and upgrade once that works"
		return f.WithFix(r.AcceptedBy.fix("if the data is moved already", entry))
	}
	f.Message = "the change removes the server behind Service " + r.Service + ", which is still in the configuration of " + joinNames(
		r.Clients,
	)
	return f.Advise("keep the server").
		Advise("first point GitLab to another server or turn off the feature that uses it").
		WithFix(r.AcceptedBy.fix("if the Service is provided outside the release", entry))
}

// Cause returns the path of the written value that names the server, or else of a switch of its
// component. It is nil without either.
func (r Removal) Cause(e values.Effective) values.Path {
	for _, leaf := range e.Leaves() {
		if r.Host != "" && leaf.Origin.Field != "" && values.AnyString(leaf.Value, r.isNamedBy) {
			return leaf.Path
		}
	}

	for component, a := range serviceAdvice() {
		if r.Host == "" || !strings.HasSuffix(r.Service, "-"+component) {
			continue
		}
		for dotted := range strings.FieldsSeq(a.at) {
			path := values.Path(strings.Split(dotted, "."))
			if value, set := e.Lookup(path); set && value != true && e.Origin(path).Field != "" {
				return path
			}
		}
	}

	return nil
}

func (r Removal) isNamedBy(text string) bool {
	return slices.Contains(strings.FieldsFunc(text, func(c rune) bool {
		return strings.ContainsRune(":/@ ", c)
	}), r.Host)
}
