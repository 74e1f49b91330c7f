package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Options say how far a plan goes.
type Options struct {
	// Render says that the chart is rendered, once its values pass its schema.
	Render bool
	// Files lets the plans of one request share what they read from rendered files. It may be nil.
	Files *binding.Files
}

// Compose makes the plan of a resource from what was gathered. Its error says that the check itself could not be
// made; what is wrong with the object is in Plan.Faults, as its audience may read it.
func Compose(ctx context.Context, tools chartcheck.Tools, in Inputs, opts Options) (Plan, error) {
	p, err := compose(ctx, tools, in, opts)
	if err != nil {
		return Plan{}, err
	}
	p.Faults = p.disclosed(ctx, tools, p.Faults)
	return p, nil
}

func compose(ctx context.Context, tools chartcheck.Tools, in Inputs, opts Options) (Plan, error) {
	p := Plan{Inputs: in, Release: in.Resource.Release(), Faults: factFaults(in), files: opts.Files}

	layers, err := in.Resource.layers(in)
	if fe, ok := errors.AsType[*derive.FieldError](err); ok {
		p.Faults = append(p.Faults, chartcheck.Fault(finding.Error, finding.FieldInvalid, fe.Field, fe.Err.Error()))
		return p, nil
	} else if err != nil {
		return Plan{}, fmt.Errorf("derive the values: %w", err)
	}
	p.Effective = values.Merge(layers...)
	p.Faults = append(p.Faults, shadowFaults(p.Effective.Shadows())...)
	p.Faults = append(p.Faults, in.Resource.check(p.Effective, p.defaults(tools))...)
	if p.Release.Kind == ReleaseKindGitLabCore {
		var defaults map[string]any
		if p.Chart != nil {
			defaults = tools.Schemas.Known(p.Chart) // Some global switches have their default in a subchart.
		}
		p.settings = new(settings.New(p.Effective, defaults))
		p.Faults = append(p.Faults, settingFaults(&p, defaults)...)
	}
	if p.Chart != nil {
		if err := p.checkValues(ctx, tools); err != nil {
			return Plan{}, err
		}
	}
	onTheWay, err := p.hopFaults(ctx, tools)
	if err != nil {
		return Plan{}, err
	}
	p.Faults = append(p.Faults, onTheWay...)
	if opts.Render && !p.refused() {
		p.Faults = append(p.Faults, p.render(ctx, tools)...)
	}
	return p, nil
}

// MergedDigest is the ValuesDigest of the plan that the inputs would give, empty where their values cannot be derived.
func (in Inputs) MergedDigest() string {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return ""
	}
	return Plan{Inputs: in, Effective: values.Merge(layers...)}.ValuesDigest()
}

// Render renders the chart of a plan that was composed without, whatever its faults, and returns what the render shows:
// an object that is stored with faults of old is judged by its templates all the same. Where there is no chart, or no
// values for it, it shows nothing.
func (p *Plan) Render(ctx context.Context, tools chartcheck.Tools) []finding.Fault {
	return p.disclosed(ctx, tools, p.render(ctx, tools))
}

// defaults returns the defaults of the chart, for whoever asks. A chart that does not load says so elsewhere.
func (p *Plan) defaults(tools chartcheck.Tools) func() map[string]any {
	return func() map[string]any {
		if p.Chart == nil {
			return nil
		}
		defaults, err := tools.Schemas.Defaults(p.Chart)
		if err != nil {
			return nil
		}
		return defaults
	}
}

// checkValues adds the chart's verdict on the effective values.
func (p *Plan) checkValues(ctx context.Context, tools chartcheck.Tools) error {
	faults, usable, err := p.Check().CheckValues(ctx, tools)
	if err != nil {
		return err
	}
	if p.complete = usable; usable {
		faults = p.asWarnings(faults, p.mayResolveValue)
	}
	p.Faults = append(p.Faults, faults...)
	return nil
}

func (p *Plan) render(ctx context.Context, tools chartcheck.Tools) []finding.Fault {
	if !p.complete {
		return nil
	}
	rendered, faults, err := p.Check().Render(ctx, tools)
	faults = p.asWarnings(faults, p.mayResolveRender(err))
	if err != nil {
		p.RenderErr = err
		return faults
	}
	p.Rendered = rendered
	return slices.Concat(faults, releaseFaults(p), p.Check().CrossCheckAlone(ctx, tools, *rendered))
}

func (p *Plan) refused() bool { return finding.StopsRender(p.Faults) }

// factFaults says which facts are missing or unfit. It quotes nothing of their content.
func factFaults(in Inputs) []finding.Fault {
	return slices.Concat(versionFaults(in), referenceFaults(in), missingFaults(in), in.SecretFaults, in.Resource.dependencyWarnings(in))
}

// versionReferenced reports whether the target is what a ConfigMap holds.
func (in Inputs) versionReferenced() bool {
	spec := in.Resource.version()
	return in.Target != "" && spec.Version == "" && spec.VersionRef != nil
}

// Rules returns the faults of the resource's own fields in front of what is stored, nil for nothing. A version that is
// read from a ConfigMap and that no chart has is refused as such, and not compared with others for anyone who asks: the
// ConfigMap may be about something else.
func (in Inputs) Rules(stored Object) []finding.Fault {
	if in.Audience == AnyCaller && in.Chart == nil && in.versionReferenced() {
		return in.Resource.Rules(stored, "")
	}
	return in.Resource.Rules(stored, in.Target)
}
