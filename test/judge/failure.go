package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// refusedObject has the forms in which Flux, Helm, Argo CD and the API server name the object that they refuse or miss.
var refusedObject = []*regexp.Regexp{
	regexp.MustCompile(`\b(?P<kind>[A-Z]\w+)/(?:[^\s/]+/)?(?P<name>[^\s/]+) (?:dry-run failed|namespace not specified|not found|apply failed)`),
	regexp.MustCompile(`\b(?P<kind>[A-Z]\w+)(?:\.[\w.]+)? \\?"(?P<name>[^"\\]+)\\?" is invalid`),
	regexp.MustCompile(`/(?P<name>[^\s/;]+);? \S+, Kind=(?P<kind>\w+)`),
	regexp.MustCompile(`\b(?P<kind>namespace)s \\?"(?P<name>[^"\\]+)\\?" not found`),
}

// explainsAny says whether the finding tells of one of the failures of an outcome.
func (f Finding) explainsAny(s Scenario, o *Outcome) bool {
	return f.Code != string(finding.DataLoss) && slices.ContainsFunc(o.New.Failures, func(failure string) bool {
		return !timeOut.MatchString(failure) && f.explains(s, failure)
	})
}

// explains says whether the finding names the object that a failure refuses. If the failure names none, as when a build fails,
// the finding has to name the failing resource, or stand in a file of that resource.
func (f Finding) explains(s Scenario, failure string) bool {
	id, message, _ := strings.Cut(failure, ": ")
	var refused []Subject
	for _, form := range refusedObject {
		for _, m := range form.FindAllStringSubmatch(message, -1) {
			refused = append(refused, Subject{Kind: m[form.SubexpIndex("kind")], Name: m[form.SubexpIndex("name")]})
		}
	}
	if len(refused) > 0 {
		return slices.ContainsFunc(refused, f.names)
	}
	kind, name, _ := strings.Cut(id, " ")
	failing := subjectOf(kind, name)
	ofRelease := kind == "HelmChart" && f.Resource.Kind == "HelmRelease" && strings.HasSuffix(name, "-"+f.Resource.Name)
	if ofRelease || f.names(failing) || strings.Contains(message, f.File) {
		return true
	}
	return slices.ContainsFunc(append(documents(s.Old), documents(s.New)...), func(d document) bool {
		folders := argoFolders(d.object)
		if folder := d.text("spec", "path"); folder != "" {
			folders = append(folders, folder)
		}
		return d.kind() == failing.Kind && d.name() == failing.Name && (f.File == d.file || within(f.File, folders))
	})
}
