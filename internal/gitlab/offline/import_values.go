//go:build bridge

package offline

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// valuesField is the field of a GitLabCore that holds its chart values.
	valuesField = "spec.chart.values"
	// fluxValuesField is the same field of a Flux HelmRelease.
	fluxValuesField = "spec.values"

	defaultReleaseName = "gitlab"
)

// readSource reads the release to import. The file of --values can hold either the output of "helm get values" or
// a Flux HelmRelease, so its content decides. Without that file, the HelmRelease must be among the manifests.
func (imp *Import) readSource() error {
	source := imp.source
	if source.Values == nil {
		return imp.readFluxRelease(source.Manifests)
	}

	text, err := readValuesFile(source.Values, source.File)
	if err != nil {
		return err
	}

	// A file that cannot be read as manifests may still be a valid values file.
	documents, err := repo.Read([]string{"-"}, repo.Options{Stdin: bytes.NewReader(text)})
	if err != nil || !slices.ContainsFunc(documents, isHelmRelease) {
		return imp.readHelmValues(text)
	}

	for _, document := range documents {
		document.File = source.File
	}
	return imp.readFluxRelease(append(documents, source.Manifests...))
}

// readValuesFile returns the content of a file as UTF-8. It rejects a file that is empty or too large for a resource.
func readValuesFile(file io.Reader, name string) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(file, admit.MaxSize+1))
	if err != nil {
		return nil, fmt.Errorf("--values: %w", err)
	}
	if len(text) > admit.MaxSize {
		return nil, fmt.Errorf("%s exceeds the limit of 1 MiB", name)
	}

	text = build.UTF8(text) // Windows PowerShell redirects output as UTF-16.
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, fmt.Errorf("%s is empty; did helm get values fail?", name)
	}
	return text, nil
}

// readHelmValues decodes the output of "helm get values". That output names neither the chart version nor the
// namespace, so the user has to give both.
func (imp *Import) readHelmValues(text []byte) error {
	source := &imp.source
	if source.ChartVersion == "" || source.Namespace == "" || len(source.Manifests) > 0 {
		return fmt.Errorf("%s holds no HelmRelease; with the output of helm get values, "+
			"--chart-version and --namespace are required, and no path is read", source.File)
	}
	if source.Name == "" {
		source.Name = defaultReleaseName
	}

	imp.valuesText, imp.includesDefaults = values.WithoutHelmHeading(text)
	decoded, err := values.Decode(imp.valuesText)
	if err != nil {
		return fmt.Errorf("%s %w", source.File, err)
	}

	imp.values = decoded
	return nil
}

// locateField maps a field of the generated GitLabCore back to the user's input, as "file:line:column".
// A field that the input does not have gets the position of its nearest parent.
func (imp *Import) locateField(field string) string {
	if imp.flux == nil {
		return imp.locateInValuesFile(field)
	}

	helmRelease := imp.flux.document
	position := helmRelease.Position(strings.Replace(field, valuesField, fluxValuesField, 1))
	return fmt.Sprintf("%s:%d:%d", helmRelease.File, position.Line, position.Column)
}

// locateInValuesFile finds a field in the output of "helm get values". If that fails, it returns only the file name.
func (imp *Import) locateInValuesFile(field string) string {
	file := imp.source.File

	relativeField, isChartValue := strings.CutPrefix(field, valuesField)
	path := values.PathOf(imp.values, strings.TrimPrefix(relativeField, "."))
	if !isChartValue || len(path) == 0 {
		return file
	}

	decoder, err := values.YAMLNodes(imp.valuesText)
	if err != nil {
		return file
	}
	var document yaml.Node
	if err := decoder.Decode(&document); err != nil || len(document.Content) == 0 {
		return file
	}

	position := build.Locate(file, imp.valuesText, 0, document.Content[0], path)
	return fmt.Sprintf("%s:%d:%d", file, position.Line, position.Column)
}
