package diffreport

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// pageTemplate is a self-contained page with its styles and a script that filters the changes.
//
//go:embed page.html
var pageTemplate string

// writeHTML prints a diff as a single HTML page. Unlike the Markdown format, the page has no size limit.
// The html/template package escapes all text that comes from the repository.
func writeHTML(w io.Writer, change *compare.Diff) error {
	// The page uses the same helpers as the text and Markdown formats, so that their wording agrees.
	helpers := template.FuncMap{
		"summary":    summaryLine,
		"overview":   overviewLists,
		"title":      releaseTitle,
		"position":   formatPosition,
		"layout":     fullDescription,
		"hazards":    hazards,
		"notChecked": notChecked,
		"style":      diffLineStyle,
		"plain":      plainLine,
		"standIn":    standInSentence,
	}

	page, err := template.New("page").Funcs(helpers).Parse(pageTemplate)
	if err != nil {
		return fmt.Errorf("render the page: %w", err)
	}

	if err := page.Execute(w, change); err != nil {
		return fmt.Errorf("render the page: %w", err)
	}
	return nil
}
