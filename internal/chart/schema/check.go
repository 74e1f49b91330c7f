package schema

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func (p *plan) check(ctx context.Context, e values.Effective) ([]finding.Fault, error) {
	written := e.Values()
	v := p.variant(written)
	r := reporter{plan: p, effective: e}
	if v.broken != "" {
		return []finding.Fault{r.broken(v.broken)}, nil
	}
	for _, place := range v.badPlaces {
		r.misplaced(place)
		remove(written, place)
	}
	release, ok := v.overlay(written)
	if r.overlaid = ok; !ok {
		var c coalescer
		c.chart(v.root, written, nil)
		for _, place := range c.badPlace {
			r.misplaced(place)
		}
		release = written
	}
	if err := r.chart(ctx, v.root, release, nil); err != nil {
		return nil, err
	}
	r.notRead()
	slices.SortStableFunc(r.faults, func(a, b pendingFault) int {
		order := cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Field, b.Field), cmp.Compare(a.Message, b.Message))
		if order != 0 {
			return order
		}
		return cmp.Compare(a.Text(), b.Text())
	})
	// Several parts of a schema may say the same of a value.
	r.faults = slices.CompactFunc(r.faults, func(a, b pendingFault) bool {
		return a.Severity == b.Severity && a.Field == b.Field && a.Message == b.Message && a.Code == b.Code && a.hint == nil && b.hint == nil
	})
	return slices.CompactFunc(r.complete(), func(a, b finding.Fault) bool {
		return a.Field == b.Field && a.Code == b.Code && a.Text() == b.Text()
	}), nil
}

// canceled returns an error once a context is over.
func canceled(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("check chart values: %w", err)
	}
	return nil
}

// chart checks one chart and, below it, its subcharts.
func (r *reporter) chart(ctx context.Context, n *node, given map[string]any, at []string) error {
	if n.schema != nil {
		r.gaps(n.schema, at)
		if n.schema.schema != nil {
			if err := r.validate(ctx, n, given, at); err != nil {
				return err
			}
		}
	}
	for _, sub := range n.subcharts {
		if below, ok := given[sub.name].(map[string]any); ok {
			if err := r.chart(ctx, sub, below, join(at, sub.name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// validate reports what the schema of a chart refuses. The error says that ctx ended.
func (r *reporter) validate(ctx context.Context, n *node, given map[string]any, at []string) error {
	if err := canceled(ctx); err != nil {
		return err
	}
	if r.overlaid && n.accepted != nil && accepts(n.schema.schema, given, n.accepted, 0) {
		return nil
	}
	err := n.schema.validate(given)
	if err == nil {
		return nil
	}
	x := explainer{compiled: n.schema, given: given}
	var found []violation
	if invalid, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
		found = x.explain(invalid)
	}
	if x.circular || errors.Is(err, errPanic) {
		r.unreadable(at, []string{"its references form a cycle"})
		return nil
	}
	for _, f := range found[:min(len(found), maxFindings)] {
		if err := canceled(ctx); err != nil {
			return err
		}
		r.report(f, given, at)
	}
	return nil
}

// validate shields from what the library may do with a hostile schema.
func (c *compiled) validate(given map[string]any) (err error) {
	defer func() {
		if recover() != nil {
			err = errPanic
		}
	}()
	return c.schema.Validate(given) //nolint:wrapcheck // the one caller takes it apart
}

func (r *reporter) gaps(c *compiled, at []string) {
	if len(c.gaps) > 0 {
		r.unreadable(at, c.gaps)
	}
	r.outside = append(r.outside, c.outside...)
}

func dotted(at []string) string { return strings.Join(at, ".") }
