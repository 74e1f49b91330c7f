package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// diffPrefix selects a format of the diff command in --report, as in diff-markdown.
const diffPrefix = "diff-"

// reportFile is one value of --report, such as sarif=out.sarif. With that flag, one run writes several formats.
type reportFile struct {
	format string
	name   string
}

func (r reportFile) needsOldFindings() bool { return report.NeedsOldFindings(r.format) }

func (r reportFile) isDiff() bool { return strings.HasPrefix(r.format, diffPrefix) }

func (c *command) addReportFlags(cmd *cobra.Command) {
	const reportUsage = "also save a report, given as `FORMAT=FILE`; repeatable; " +
		"takes the formats of validate, and those of diff after \"diff-\": sarif=out.sarif, diff-markdown=diff.md"

	cmd.Flags().Func("report", reportUsage, c.parseReportFlag)
	cmd.Flags().IntVar(&c.maxBytes, "max-bytes", diffreport.DefaultMaxBytes,
		"shorten the Markdown diff to at most `N` bytes, so that it fits into a comment")
}

func (c *command) parseReportFlag(value string) error {
	formats := report.Formats()
	for _, format := range diffreport.Formats() {
		formats = append(formats, diffPrefix+format)
	}

	format, name, _ := strings.Cut(value, "=")
	if name == "" || !slices.Contains(formats, format) {
		return fmt.Errorf("use FORMAT=FILE with the format %s", joinWords(formats))
	}

	later := reportFile{format: format, name: name}
	for i, earlier := range c.reports {
		if filepath.Clean(earlier.name) != filepath.Clean(name) {
			continue
		}

		if earlier.format != format {
			c.noteOverridden("report", earlier.format+"="+earlier.name, value)
		}
		c.reports[i] = later
		return nil
	}

	c.reports = append(c.reports, later)
	return nil
}

func (c *command) checkMaxBytes() error {
	if c.maxBytes < diffreport.MinBytes {
		return fmt.Errorf("invalid --max-bytes %d; use at least %d", c.maxBytes, diffreport.MinBytes)
	}
	return nil
}

// findings removes old reports and checks the subject. It computes the diff only if a report has a diff format.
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

// reportOptions returns the options for all reports of this run. Some formats must also list the findings that the base
// already has. For those, the subject is checked once more without the base.
func (c *command) reportOptions(ctx context.Context, subject workspace.Subject) (report.Options, error) {
	options := report.Options{FailOnWarning: c.failOnWarning, Version: c.Build.Version}

	needsOldFindings := report.NeedsOldFindings(c.output) || slices.ContainsFunc(c.reports, reportFile.needsOldFindings)
	if !subject.HasBase() || !needsOldFindings {
		return options, nil
	}

	var err error
	options.WithoutBase, err = subject.WithoutBase(ctx)
	return options, err
}

// writeReports creates the files of --report.
func (c *command) writeReports(result *lint.Result, change *compare.Diff, options report.Options) error {
	for _, file := range c.reports {
		var text bytes.Buffer
		var err error
		if diffFormat, isDiff := strings.CutPrefix(file.format, diffPrefix); isDiff {
			err = diffreport.Write(&text, diffFormat, change, diffreport.Options{MaxBytes: c.maxBytes})
		} else {
			_, err = report.Write(&text, file.format, result, options)
		}
		if err != nil {
			return fmt.Errorf("--report: %w", err)
		}

		if err := c.CreateFile(file.name, text.Bytes()); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	return nil
}

// logFindings prints findings to standard error, for a command whose standard output has another purpose.
func (c *command) logFindings(findings []report.Line) {
	const colour = false
	report.WriteLines(c.Stderr, findings, colour)
}
