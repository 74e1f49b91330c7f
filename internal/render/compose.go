package render

import (
	"fmt"
	"path"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

const notesFile = "NOTES.txt"

// compose makes a release out of the text the templates left.
func (p *Prepared) compose(req Request, out output) (Result, error) {
	notes := takeNotes(out.Files, out.chart.Name())
	docs, err := documents(out.Files, req.Limits.Documents, p.readerFor(req))
	if err != nil {
		return Result{}, err
	}
	release, err := splitHooks(req, docs)
	if err != nil {
		return Result{}, err
	}
	if err := release.withinSize(req.Limits.Size); err != nil {
		return Result{}, err
	}
	if release.Definitions, err = p.definitions(out.chart, release.Templates, req.Limits.Documents); err != nil {
		return Result{}, err
	}
	if req.forOperator() {
		release.Definitions = copyObjects(release.Definitions)
	}
	if req.Print != nil {
		release.Printed = req.Print.printed(out, req.Helm4)
	}
	release.Notes = notes
	release.Lookups, release.LookedUp, release.Volatile = out.lookups, out.LookedUp, out.Volatile
	release.AppVersion = appVersion(release, out.chart.AppVersion())
	return release, nil
}

// takeNotes removes all notes from the files and returns those of the chart itself.
func takeNotes(files map[string]string, chartName string) string {
	own := path.Join(chartName, "templates", notesFile)
	notes := files[own]
	for name := range files {
		if strings.HasSuffix(name, notesFile) {
			delete(files, name)
		}
	}
	return notes
}

// splitHooks tells hooks from objects, stamps both, and puts both in order.
func splitHooks(req Request, docs []document) (Result, error) {
	owner, release := req.Release, Result{Templates: map[object.Ref]string{}}
	var hooks []*unstructured.Unstructured
	byObject := map[*unstructured.Unstructured]Hook{}
	for _, doc := range docs {
		u := &unstructured.Unstructured{Object: doc.content}
		if !req.KeepNulls {
			object.DropNulls(u)
		}
		hook, unknown, isHook := hookOf(u)
		if len(unknown) > 0 {
			release.Warnings = append(release.Warnings, unknownEvents(doc.template, u, unknown))
			continue
		}
		skipsHooks := req.Print != nil && req.Print.NoHooks
		if isHook && (len(hook.Events) == 0 || skipsHooks) {
			continue
		}
		if err := named(u, !req.forOperator()); err != nil {
			return Result{}, &Error{Kind: Template, Template: doc.template, Text: err.Error()}
		}
		release.Templates[object.RefOf(u)] = doc.template
		if len(doc.duplicates) > 0 {
			release.Warnings = append(release.Warnings, duplicateWarning(doc, object.RefOf(u)))
		}
		if owner.Kind != "" { // Only the operator's own releases have a kind, and carry its labels.
			object.StampRelease(u, owner)
		}
		if isHook {
			hooks, byObject[u] = append(hooks, u), hook
		} else {
			release.Objects = append(release.Objects, u)
		}
	}
	object.SortInstall(release.Objects)
	object.SortInstall(hooks)
	for _, u := range hooks {
		release.Hooks = append(release.Hooks, byObject[u])
	}
	sortHooks(release.Hooks)
	return release, nil
}

func unknownEvents(template string, u *unstructured.Unstructured, events []string) Warning {
	return Warning{
		Reason:   UnknownHookEvent,
		Template: template,
		Object:   object.RefOf(u),
		Text: fmt.Sprintf("%s is a hook for unknown event %q and is ignored",
			object.RefOf(u), strings.Join(events, ", ")),
	}
}

// named refuses an object that could not be applied a second time. Helm and Argo CD do create objects with a generated name.
func named(u *unstructured.Unstructured, mayGenerate bool) error {
	switch {
	case u.GetName() != "", mayGenerate && u.GetGenerateName() != "":
		return nil
	case u.GetGenerateName() != "":
		return fmt.Errorf("a %s has generateName and no name; only an object with a name of its own can be applied again", u.GetKind())
	default:
		return fmt.Errorf("a %s has no metadata.name", u.GetKind())
	}
}

// definitions reads the crds folders of the chart and of its enabled subcharts. They are no templates.
func (p *Prepared) definitions(c *helmchart.Chart, files map[object.Ref]string, limit int) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for _, file := range c.CRDObjects() {
		docs, err := p.crdFile(file)
		if err != nil {
			return nil, err
		}
		for _, doc := range docs {
			u := &unstructured.Unstructured{Object: doc.content}
			out, files[object.RefOf(u)] = append(out, u), file.Filename
		}
		if len(out) > limit {
			return nil, &Error{Kind: Limit, Template: file.Filename, Text: fmt.Sprintf("the chart carries more than %d CRDs", limit)}
		}
	}
	object.SortInstall(out)
	return out, nil
}

// crdFile decodes a file of a crds folder once. The documents are shared.
func (p *Prepared) crdFile(file helmchart.CRD) ([]document, error) {
	cached, _ := p.crds.Load(file.Filename)
	if docs, ok := cached.([]document); ok {
		return docs, nil
	}
	docs, err := readFile(file.Filename, string(file.File.Data), true)
	for _, doc := range docs {
		object.DropNulls(&unstructured.Unstructured{Object: doc.content})
	}
	if err == nil {
		p.crds.Store(file.Filename, docs)
	}
	return docs, err
}

// duplicateWarning names the keys that the document of an object sets twice.
func duplicateWarning(doc document, ref object.Ref) Warning {
	keys, places := make([]string, len(doc.duplicates)), make([]string, len(doc.duplicates))
	for i, d := range doc.duplicates {
		keys[i], places[i] = d.key, fmt.Sprintf("key %s on %s", d.key, d.line)
	}
	w := Warning{Reason: DuplicateKey, Template: doc.template, Object: ref, Keys: keys, Places: strings.Join(places, ", ")}
	w.Text = w.WithEffect("and the last value is used")
	return w
}

// WithEffect returns the text of a DuplicateKey that says what follows from it.
func (w Warning) WithEffect(effect string) string {
	return fmt.Sprintf("%s sets a key twice, %s: %s", w.Object, effect, w.Places)
}
