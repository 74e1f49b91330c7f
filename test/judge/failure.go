package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// refusedObject has the forms in which Flux, Helm, Argo CD and the API server name the object that they refuse or miss.
var refusedObject = []*regexp.Regexp{
	regexp.MustCompile(`\b(?P<kind>[A-Z]\w+)/(?:[^\s/]+/)?(?P<name>[^\s/]+) ` +
		`(?:dry-run failed|namespace not specified|not found|apply failed)`),
	regexp.MustCompile(`\b(?P<kind>[A-Z]\w+)(?:\.[\w.]+)? \\?"(?P<name>[^"\\]+)\\?" is invalid`),
	regexp.MustCompile(`/(?P<name>[^\s/;]+);? \S+, Kind=(?P<kind>\w+)`),
	regexp.MustCompile(`\b(?P<kind>namespace)s \\?"(?P<name>[^"\\]+)\\?" not found`),
	regexp.MustCompile(`\b(?P<kind>namespace) (?P<name>\S+) because it is being terminated`),
}

var (
	objectIsGone = regexp.MustCompile(`" not found|because it is being terminated`)
	kindIsGone   = regexp.MustCompile(`could not find the requested resource|no matches for kind|` +
		`Make sure the CRD is installed|while custom resource definition is terminating`)
)

// explainsAny says whether the finding tells of one of the failures of an outcome. A DataLoss tells only of those that
// follow from a loss which it predicts.
func (f Finding) explainsAny(s Scenario, o *Outcome) bool {
	isLoss := f.Code == string(finding.DataLoss)
	if isLoss && !slices.ContainsFunc(o.Lost, f.predicts) {
		return false
	}
	return slices.ContainsFunc(o.New.Failures, func(failure string) bool {
		if isLoss && f.subject().Kind == "CustomResourceDefinition" {
			_, group, _ := strings.Cut(f.subject().Name, ".")
			return kindIsGone.MatchString(failure) && strings.Contains(failure, group)
		}
		mayBeTheCause := !isLoss || objectIsGone.MatchString(failure)
		return mayBeTheCause && !timeOut.MatchString(failure) && f.explains(s, failure)
	})
}

// explains says whether the finding names the object that a failure refuses. If the failure names none, as when a build
// fails, the finding has to name the failing resource, or stand in a file of that resource.
func (f Finding) explains(s Scenario, failure string) bool {
	id, message, _ := strings.Cut(failure, ": ")
	var refused []Subject
	for _, form := range refusedObject {
		for _, match := range form.FindAllStringSubmatch(message, -1) {
			kind := match[form.SubexpIndex("kind")]
			name := match[form.SubexpIndex("name")]
			refused = append(refused, Subject{Kind: kind, Name: name})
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

	written := slices.DeleteFunc(append(documents(s.Old), documents(s.New)...), func(d document) bool {
		return d.kind() != failing.Kind || d.name() != failing.Name
	})
	if len(written) == 0 && kind == applicationKind {
		// A set names an Application after its folder.
		return strings.Contains("/"+f.File, "/"+failing.Name+"/")
	}
	return slices.ContainsFunc(written, func(d document) bool {
		folders := argoFolders(d.object)
		if folder := d.text("spec", "path"); folder != "" {
			folders = append(folders, folder)
		}
		return f.File == d.file || within(f.File, folders)
	})
}
