package cli

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func (c *command) validateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "validate [flags] PATH...",
		Short: "Validate files and directories, or - for standard input",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("must specify a file or directory, or - for standard input")
			}
			return nil
		},
		RunE: c.run(c.validate),
	}
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addOutputFlag(cmd, formatNames()...)
	cmd.Flags().BoolVar(&c.noRender, "no-render", false, "do not render the chart's templates")
	c.addPoliciesFlag(cmd)
	cmd.Flags().BoolVar(&c.allowUnchecked, "allow-unchecked", false, "exit with 0 although a chart or a part of the repository could not be read")
	cmd.Flags().BoolVar(&c.failOnWarning, "fail-on-warning", false, "treat warnings as failures, all but ObjectSkipped")
	return cmd
}

// validate prints the faults of every resource in the given paths.
func (c *command) validate(ctx context.Context, paths []string) (int, error) {
	in, err := c.load(ctx, paths)
	if err != nil {
		return 0, err
	}
	r := report{failOnWarning: c.failOnWarning, allowUnchecked: c.allowUnchecked, colour: c.colour(), version: c.Build.Version}
	policies, err := c.readPolicies(ctx, in, &r)
	if err != nil {
		return 0, err
	}
	results, charts := make([]checked, len(in.documents)), installed{}
	progress := c.startProgress(len(results))
	err = onAllCores(ctx, len(results), func(ctx context.Context, i int) error {
		result, err := in.check(ctx, in.documents[i], request{noRender: c.noRender, policies: policies})
		if result.review != nil {
			result.review = &reviewed{installs: result.review.installs} // The rest holds all rendered objects.
		}
		results[i] = result
		progress.done.Add(1)
		return err
	})
	progress.end()
	if err != nil {
		return 0, err
	}
	for i, d := range in.documents {
		if !charts.covers(d) {
			r.add(d, results[i])
			charts.add(results[i].review)
		}
	}
	if err := r.write(c.Stdout, c.output); err != nil {
		return 0, err
	}
	return r.code(), nil
}

// colour reports whether text gets colours: on a terminal that shows them, unless NO_COLOR is set.
func (c *command) colour() bool {
	return c.StdoutTerminal && c.env("NO_COLOR", "") == "" && c.env("TERM", "") != "dumb"
}

// input is what the files of a run hold, and what it is checked with.
type input struct {
	documents []document
	files     *repository
	kinds     []schema.GroupVersionKind
	// clusters are those that the overlays belong to. The one without a name is for files that stand for themselves.
	clusters map[string]cluster
}

// cluster is what the resources of a cluster are checked with.
type cluster struct {
	resources store
	groups    kindGroups
}

// groups returns the kinds that a document is checked by.
func (in *input) groups(d document) kindGroups { return in.clusters[d.cluster].groups }

func (c *command) load(ctx context.Context, paths []string) (*input, error) {
	files := c.findRepository(paths)
	built, err := c.buildOverlays(ctx, files, paths)
	if err != nil {
		return nil, err
	}
	sources, err := c.read(paths, files)
	if err != nil {
		return nil, err
	}
	sources = c.withoutBuilt(sources, files, built)
	parsed := make([][]document, len(sources))
	err = onAllCores(ctx, len(sources), func(_ context.Context, i int) error {
		parsed[i] = documents(sources[i])
		return nil
	})
	if err != nil {
		return nil, err
	}
	for i, s := range sources {
		if s.chart {
			parsed[i] = c.chartFolder(files, s.name, parsed[i], paths)
		}
	}
	in := &input{documents: chartsLast(append(slices.Concat(parsed...), builtDocuments(files, built)...)), files: files}
	groups, err := c.kindGroups(ctx, files)
	if err != nil {
		return nil, err
	}
	in.clusters = clustersOf(in.documents, groups)
	in.kinds = in.clusters[""].groups.kinds()
	return in, nil
}

// clustersOf returns what the documents of each cluster refer to: others of the same cluster, and files that stand for themselves. The
// source of a chart may belong to any.
func clustersOf(documents []document, groups func(store) kindGroups) map[string]cluster {
	var entries []stored
	names := map[string]bool{"": true}
	for i, d := range documents {
		names[d.cluster] = true
		entry, faults, ok := d.referable()
		if documents[i].faults = faults; ok {
			entries = append(entries, entry)
		}
	}
	out := map[string]cluster{}
	for name := range names {
		resources := store{}
		for _, own := range []bool{false, true} {
			for _, entry := range entries {
				shared := name == "" || entry.cluster == "" || groupOf(entry.GetAPIVersion()) == groupSource
				if own == (entry.cluster == name) && (own || shared) {
					resources.add(entry)
				}
			}
		}
		out[name] = cluster{resources, groups(resources)}
	}
	return out
}

// onAllCores calls a function for each index below count, on as many of them at once as there are cores. A render takes more than
// 100 MB, so there are never more. It returns the first error.
func onAllCores(ctx context.Context, count int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := range count {
		group.Go(func() error {
			if ctx.Err() != nil {
				return fmt.Errorf("interrupted: %w", ctx.Err())
			}
			return do(ctx, i)
		})
	}
	return group.Wait() //nolint:wrapcheck // it comes from the function above
}

// checked is what the check of a document found.
type checked struct {
	faults []located
	// skipped says that it is no resource of the Operator.
	skipped bool
	// failure says why the resource could not be checked.
	failure error
	// review is nil where there was none.
	review *reviewed
}

// check checks a document. An error ends the run.
func (in *input) check(ctx context.Context, d document, req request) (checked, error) {
	switch {
	case d.unreadable != nil:
		foreign := d.unreadable.fault.Severity == finding.Warning && !isUnchecked(d.unreadable.fault.Code)
		return checked{faults: []located{*d.unreadable}, skipped: foreign}, nil
	case !d.belongsToOperator(in.kinds):
		if joined := d.joined(); len(joined) > 0 {
			return checked{faults: joined}, nil
		}
		return checked{faults: d.locate(d.faults), skipped: true}, nil
	}
	found, group := d.duplicateFaults(), in.groups(d).find(d.GroupVersionKind())
	if group == nil {
		return checked{faults: append(found, d.unsupportedFault(in.kinds))}, nil
	}
	result, err := withinTime(ctx, reviewLimit, func(ctx context.Context) (*reviewed, error) { return group.review(ctx, d.inNamespace(), req) })
	if ctx.Err() != nil {
		return checked{}, fmt.Errorf("interrupted: %w", ctx.Err())
	}
	if _, fatal := errors.AsType[*fatalError](err); fatal {
		return checked{}, err
	}
	out := checked{faults: found, failure: err, review: result}
	if err == nil {
		out.faults = append(out.faults, in.locate(d, result.faults)...)
	}
	return out, nil
}

// reviewLimit is how long the check of a resource may take. The schema of a chart can be made to need more than anyone has.
const reviewLimit = 3 * time.Minute

var (
	// errEndless says that a check was given up.
	errEndless = errors.New("the check does not end")
	// errStopped is a mistake of the program. The other resources are checked all the same.
	errStopped = errors.New("the check stopped unexpectedly")
)

// withinTime gives up a review that does not end. It goes on until the program ends.
func withinTime(ctx context.Context, limit time.Duration, review func(context.Context) (*reviewed, error)) (*reviewed, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	type answer struct {
		result *reviewed
		err    error
	}
	ended := make(chan answer, 1)
	go func() {
		defer func() {
			if r := recover(); r != nil {
				ended <- answer{err: fmt.Errorf("%w: %v", errStopped, r)}
			}
		}()
		result, err := review(ctx)
		ended <- answer{result, err}
	}()
	select {
	case a := <-ended:
		return a.result, a.err
	case <-ctx.Done():
		return nil, fmt.Errorf("%w within %s", errEndless, limit)
	}
}

// fatalError ends the run. Any other error of a review is reported for its resource.
type fatalError struct{ error }

// located is a fault with its position in the file.
type located struct {
	at    position
	fault finding.Fault
}

func (d document) locate(faults []finding.Fault) []located {
	out := make([]located, len(faults))
	for i, f := range faults {
		out[i] = located{d.position(f.Field), f}
	}
	return out
}
