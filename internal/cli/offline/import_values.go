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

// valuesFile is a file of --values that was read.
type valuesFile struct {
	name   string
	text   []byte
	values map[string]any
	// includesDefaults is true if "helm get values" printed the file with --all, so it contains the chart's defaults.
	includesDefaults bool
}

// readSource reads the release to import. The files of --values can hold either chart values or a Flux HelmRelease,
// so their content decides. Without those files, the HelmRelease must be among the manifests.
func (imp *Import) readSource() error {
	source := imp.source
	if len(source.Files) == 0 {
		return imp.readFluxRelease(source.Manifests)
	}

	var files []valuesFile
	var manifests []*repo.Document
	var withoutManifests []string
	for _, input := range source.Files {
		text, err := readValuesFile(input.Content, input.Name)
		if err != nil {
			return err
		}
		files = append(files, valuesFile{name: input.Name, text: text})

		documents := manifestsIn(input.Name, text)
		if len(documents) == 0 {
			withoutManifests = append(withoutManifests, input.Name)
		}
		manifests = append(manifests, documents...)
	}

	if !slices.ContainsFunc(manifests, isHelmRelease) {
		return imp.readHelmValues(files)
	}
	if len(withoutManifests) > 0 {
		return fmt.Errorf("%s holds no manifests, and cannot be merged into a HelmRelease; "+
			"pass either the HelmRelease or the values files", withoutManifests[0])
	}
	return imp.readFluxRelease(append(manifests, source.Manifests...))
}

// manifestsIn returns the documents of a file, or nil if none of them is a Kubernetes object.
func manifestsIn(name string, text []byte) []*repo.Document {
	isObject := func(document *repo.Document) bool {
		return document.GetAPIVersion() != "" && document.GetKind() != ""
	}

	// A file that cannot be read as manifests may still be a valid values file.
	documents, err := repo.Read([]string{"-"}, repo.Options{Stdin: bytes.NewReader(text)})
	if err != nil || !slices.ContainsFunc(documents, isObject) {
		return nil
	}

	for _, document := range documents {
		document.File = name
	}
	return documents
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
		return nil, fmt.Errorf("%s is empty; did helm get values fail? Otherwise leave it out", name)
	}
	return text, nil
}

// readHelmValues merges values files as Helm does. They name neither the chart version nor the
// namespace, so the user has to give both.
func (imp *Import) readHelmValues(files []valuesFile) error {
	source := &imp.source
	if source.ChartVersion == "" || source.Namespace == "" || len(source.Manifests) > 0 {
		return fmt.Errorf("%s holds no HelmRelease; with the output of helm get values, "+
			"--chart-version and --namespace are required, and no path is read", files[0].name)
	}
	if source.Name == "" {
		source.Name = defaultReleaseName
	}

	var layers []values.Layer
	for _, file := range files {
		file.text, file.includesDefaults = values.WithoutHelmHeading(file.text)

		var err error
		file.values, err = values.Decode(file.text)
		if err != nil {
			return fmt.Errorf("%s %w", file.name, err)
		}

		imp.valuesFiles = append(imp.valuesFiles, file)
		layers = append(layers, plainLayer(file.values))
	}

	imp.values = values.Merge(layers...).Values()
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

// locateInValuesFile finds a field in the last values file that sets it. If that fails, it returns only a file name.
func (imp *Import) locateInValuesFile(field string) string {
	lastFile := imp.valuesFiles[len(imp.valuesFiles)-1]

	relativeField, isChartValue := strings.CutPrefix(field, valuesField)
	path := values.PathOf(imp.values, strings.TrimPrefix(relativeField, "."))
	if !isChartValue || len(path) == 0 {
		return lastFile.name
	}

	for _, file := range slices.Backward(imp.valuesFiles) {
		if _, isSet := values.Lookup(file.values, path); isSet {
			return file.locate(path)
		}
	}
	return lastFile.locate(path)
}

// locate returns the position of a value as "file:line:column". If that fails, it returns only the file name.
func (f valuesFile) locate(path values.Path) string {
	decoder, err := values.YAMLNodes(f.text)
	if err != nil {
		return f.name
	}
	var document yaml.Node
	if err := decoder.Decode(&document); err != nil || len(document.Content) == 0 {
		return f.name
	}

	position := build.Locate(f.name, f.text, 0, document.Content[0], path)
	return fmt.Sprintf("%s:%d:%d", f.name, position.Line, position.Column)
}
