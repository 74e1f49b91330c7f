package diffreport

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

//go:embed page.html
var pageTemplate string

func writeHTML(w io.Writer, d *compare.Diff) error {
	parsed, err := template.New("page").Funcs(template.FuncMap{
		"summary":    summary,
		"overview":   overview,
		"title":      title,
		"position":   position,
		"layout":     layout,
		"hazards":    hazards,
		"notChecked": notChecked,
		"style":      style,
		"plain":      plain,
		"standIn":    standInSentence,
	}).Parse(pageTemplate)
	if err == nil {
		err = parsed.Execute(w, d)
	}
	if err != nil {
		return fmt.Errorf("render the page: %w", err)
	}

	return nil
}
