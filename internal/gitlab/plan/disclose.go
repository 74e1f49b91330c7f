package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// disclosed returns faults as the audience may read them. It is the last step of every plan, so that no rule has to
// remember it. A message that the plan also gives without the facts its audience may be unable to read is repeated. Of any
// other, only the code, the template and the command that shows it are: a chart can encode a value in ways that no mask
// knows.
func (p *Plan) disclosed(ctx context.Context, tools chartcheck.Tools, faults []finding.Fault) []finding.Fault {
	if len(faults) == 0 {
		return faults // To know the secrets is most of the work.
	}
	public, hidden := p.public()
	if len(hidden) == 0 {
		return p.masked(faults, p.Effective)
	}
	known, err := compose(ctx, tools, public, Options{Files: p.files})
	if err != nil {
		known = Plan{Inputs: public}
	}
	repeated := map[said]bool{}
	p.note(repeated, slices.Concat(factFaults(p.Inputs), known.Faults))
	unknown := func(f finding.Fault) bool { return !repeated[p.said(f)] && f.Code != finding.RenderSkipped }
	if p.comparable() && slices.ContainsFunc(faults, unknown) {
		p.note(repeated, known.render(ctx, tools))
	}
	for i, f := range faults {
		if unknown(f) {
			faults[i] = p.withheld(f, hidden, repeated)
		}
	}
	// A mask tells the author of the text around it that they guessed a value, so anyone sees only those of their own.
	if p.Audience == AnyCaller {
		return p.masked(faults, known.Effective)
	}
	return p.masked(faults, p.Effective)
}

// masked leaves the findings about missing objects as they are: they quote only a name that a field of the resource has.
func (p *Plan) masked(faults []finding.Fault, effective values.Effective) []finding.Fault {
	written := slices.Clone(faults)
	faults = chartcheck.Masked(faults, effective)
	for i, f := range written {
		if f.Code == finding.ReferenceMissing && p.isMissing(f.Field) {
			faults[i] = f
		}
	}
	return faults
}

// public returns the inputs without what the audience may be unable to read, and what that is, as kubectl names it.
func (in Inputs) public() (public Inputs, hidden []string) {
	public, public.References = in, slices.Clone(in.References)
	for i, r := range in.References {
		if r.Missing || in.mayRead(r) {
			continue
		}
		public.References[i].Tree, public.References[i].Missing = nil, true
		hidden = append(hidden, strings.ToLower(r.Kind)+"/"+r.Name)
	}
	if in.Audience == AnyCaller {
		public.Dependencies = Dependencies{}
		hidden = append(hidden, in.Dependencies.names()...)
	}
	slices.Sort(hidden)
	return public, slices.Compact(hidden)
}

// mayRead reports whether the audience can read the content of a reference.
func (in Inputs) mayRead(r Referenced) bool {
	return in.Audience == FileOwner || in.Audience == ResourceReaders && !r.Sensitive
}

// names are the objects that were read, as kubectl names them.
func (n Dependencies) names() []string {
	var out []string
	if core := n.GitLabCore.Object; core != nil {
		out = append(out, "gitlabcore/"+core.Name)
		for _, ref := range OfGitLabCore(core).valuesFrom() {
			if ref.Kind == v2alpha1.ValuesReferenceConfigMap {
				out = append(out, "configmap/"+ref.Name)
			}
		}
	}
	if n.Siphon.Object != nil {
		out = append(out, "siphon/"+n.Siphon.Object.Name)
	}
	if n.Orbit.Object != nil {
		out = append(out, "orbit/"+n.Orbit.Object.Name)
	}
	return out
}

// comparable reports whether a second render can tell if the messages of the first depend on what is hidden. One that
// passed a limit would only pass it again, and one that was not finished says nothing of its values.
func (p *Plan) comparable() bool {
	e, failed := errors.AsType[*render.Error](p.RenderErr)
	return p.Rendered != nil ||
		(failed && e.Kind != render.Limit && e.Kind != render.Internal && e.Kind != render.Canceled)
}

// said is all that a fault says, or, without a message, where a rule found one.
type said struct {
	code        finding.Code
	field, text string
}

// said leaves out whether missing values may resolve the fault.
func (p *Plan) said(f finding.Fault) said {
	if f.Lowered == p.provisional().Reason {
		f = f.WithoutReason()
	}
	return said{f.Code, f.Field, f.Text()}
}

func (p *Plan) note(all map[said]bool, faults []finding.Fault) {
	for _, f := range faults {
		all[p.said(f)], all[said{f.Code, f.Field, ""}] = true, true
	}
}

// withheld is a fault without its message. The render error is told to the log and the conditions, so it loses its text too.
// Its fix shows the whole message to a person who may read the hidden objects.
func (p *Plan) withheld(f finding.Fault, hidden []string, repeated map[said]bool) finding.Fault {
	template := ""
	if e, failed := errors.AsType[*render.Error](
		p.RenderErr,
	); failed && f.Field != "" &&
		f.Code == chartcheck.CodeOf(e) {
		if e.Template != "" {
			template = " in " + e.Template
		}
		p.RenderErr = &render.Error{
			Kind:     e.Kind,
			Template: e.Template,
			Text:     "the message depends on referenced values",
		}
	}

	f = f.WithText(string(f.Code) + template + ", caused by referenced values").
		WithFix(p.detailsFix(hidden))
	if f.Lowered == p.provisional().Reason {
		f = f.Lower(p.provisional())
	}

	if f.Code == finding.ObjectSkipped {
		objects, files := p.detailsInputs(hidden)
		f.Subject = fmt.Sprintf(keySkippedWithheld, p.Release.Namespace, objects, files)
	}

	f.Object = finding.Object{}
	if f.Source.Reference != "" {
		f = f.At(values.Origin{Field: f.Source.Reference}) // Without the path of the value.
	} else if !repeated[said{f.Code, f.Field, ""}] {
		f = f.At(values.Origin{Field: "spec"}) // Which of many written values is named can tell a hidden one.
	}
	return f
}

// detailsFix returns the command that shows the messages in full.
func (p *Plan) detailsFix(hidden []string) finding.Fix {
	var placeholders []string
	if p.Audience == AnyCaller {
		placeholders = append(placeholders, "FILE is this manifest")
	}

	// The CLI pulls only GitLab's own chart.
	chartFlag := "--pull"
	if p.Release.Kind != ReleaseKindGitLabCore {
		chartFlag = "--pull --charts DIR"
		placeholders = append(placeholders, "DIR is a folder with its chart")
	}

	action := "run:"
	if len(placeholders) > 0 {
		action = "run (" + strings.Join(placeholders, ", ") + "):"
	}

	objects, files := p.detailsInputs(hidden)
	command := fmt.Sprintf("kubectl get -n %s %s -o yaml | portcullis validate %s -n %s %s",
		p.Release.Namespace, objects, chartFlag, p.Release.Namespace, files)
	return finding.Fix{When: "for details", Do: action, Copy: command}
}

// detailsInputs returns the objects that kubectl gets for the details, and the paths that the CLI reads.
// Both are part of status.skippedObjectsDigest, so their format must not change.
func (p *Plan) detailsInputs(hidden []string) (objects, files string) {
	objects = strings.Join(hidden, " ")
	if p.Audience == AnyCaller {
		return objects, "FILE -" // The webhook checks a resource that is not stored yet.
	}
	return p.Release.Kind + "/" + p.Release.Name + " " + objects, "-"
}

// WithLostKeys is chartcheck.Release.LostKeys. It renders without the hidden values, because the keys that it names could tell them.
func (p *Plan) WithLostKeys(ctx context.Context, tools chartcheck.Tools, faults []finding.Fault) []finding.Fault {
	if p.Rendered == nil {
		return faults
	}
	release := p.Check()
	if public, hidden := p.public(); len(hidden) > 0 {
		release.Effective = public.Merged()
	}
	return release.LostKeys(ctx, tools, faults)
}
