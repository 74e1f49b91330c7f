package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// diffPrefix marks the formats of --report that are those of the diff command.
const diffPrefix = "diff-"

// reportFile is one value of --report.
type reportFile struct{ format, name string }

func (r reportFile) isDiff() bool { return strings.HasPrefix(r.format, diffPrefix) }

func (c *command) addReportFlags(cmd *cobra.Command) {
	formats := report.Formats()
	for _, format := range diffreport.Formats() {
		formats = append(formats, diffPrefix+format)
	}

	cmd.Flags().Func("report",
		"also save a report, given as `FORMAT=FILE`: sarif=out.sarif, diff-markdown=diff.md; takes the formats "+
			"of validate, and those of diff after \"diff-\"; repeatable",
		func(value string) error {
			format, name, _ := strings.Cut(value, "=")
			if name == "" || !slices.Contains(formats, format) {
				return fmt.Errorf("use FORMAT=FILE with the format %s", joinWords(formats))
			}
			c.reports = append(c.reports, reportFile{format, name})
			return nil
		})
	cmd.Flags().IntVar(&c.maxBytes, "max-bytes", diffreport.DefaultMaxBytes,
		"shorten the Markdown diff to at most `N` bytes, so that it fits into a comment")
}

func (c *command) checkMaxBytes() error {
	if c.maxBytes < diffreport.MinBytes {
		return fmt.Errorf("invalid --max-bytes %d; use at least %d", c.maxBytes, diffreport.MinBytes)
	}
	return nil
}

// findings checks the subject, and describes the change if a report needs that.
func (c *command) findings(ctx context.Context, subject workspace.Subject) (*lint.Result, *compare.Diff, error) {
	if err := c.removeOldReports(); err != nil {
		return nil, nil, err
	}
	if !slices.ContainsFunc(c.reports, reportFile.isDiff) {
		result, err := subject.Validate(ctx)
		return result, nil, err
	}
	if !subject.HasBase() {
		return nil, nil, errors.New("--report: the formats of a diff need --base")
	}
	if err := c.checkMaxBytes(); err != nil {
		return nil, nil, err
	}

	return subject.Review(ctx)
}

// reportOptions checks the subject once more without the base if a format must list the old findings too.
func (c *command) reportOptions(ctx context.Context, subject workspace.Subject) (options report.Options, err error) {
	options = report.Options{FailOnWarning: c.failOnWarning, Version: c.Build.Version}
	needs := func(r reportFile) bool { return report.NeedsOldFindings(r.format) }
	if subject.HasBase() && (report.NeedsOldFindings(c.output) || slices.ContainsFunc(c.reports, needs)) {
		options.WithoutBase, err = subject.WithoutBase(ctx)
	}
	return options, err
}

func (c *command) writeReports(result *lint.Result, change *compare.Diff, options report.Options) error {
	for _, r := range c.reports {
		var text bytes.Buffer
		var err error
		if r.isDiff() {
			err = diffreport.Write(
				&text,
				strings.TrimPrefix(r.format, diffPrefix),
				change,
				diffreport.Options{MaxBytes: c.maxBytes},
			)
		} else {
			_, err = report.Write(&text, r.format, result, options)
		}
		if err == nil {
			err = c.CreateFile(r.name, text.Bytes())
		}
		if err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}

	return nil
}
