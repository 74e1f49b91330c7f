package judge

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

var (
	variable     = regexp.MustCompile(`\\\$\\\{.*?\\\}`)
	chartVersion = regexp.MustCompile(`\bversion: ["']?(\d+\.\d+\.\d+)[\w.-]*["']?`)
)

// chartFolders returns the folders that have a Chart.yaml.
func chartFolders(files flux.Files) []string {
	var folders []string
	for name := range files {
		if path.Base(name) == "Chart.yaml" {
			folders = append(folders, path.Dir(name))
		}
	}
	return folders
}

// editManifests replaces the manifests of an object, or removes those for which edit returns nil. If none has its name,
// it takes those whose name a prefix or a variable can turn into it. It reports whether there was one.
func editManifests(files flux.Files, s Subject, edit func(object) object) bool {
	exact := func(name string) bool { return s.Name == "" || name == s.Name }
	built := func(name string) bool {
		return regexp.MustCompile(variable.ReplaceAllString(regexp.QuoteMeta(name), ".*") + "$").MatchString(s.Name)
	}

	charts := chartFolders(files)
	for _, named := range []func(string) bool{exact, built} {
		found := false
		for file, text := range files {
			if within(file, charts) {
				continue
			}
			selected := func(o object) bool { return o.kind() == s.Kind && o.name() != "" && named(o.name()) }
			edited, has := editDocuments(text, selected, edit)
			if has {
				files[file] = edited
				found = true
			}
		}
		if found {
			return true
		}
	}
	return false
}

// editDocuments edits the selected documents of a YAML text, and leaves the others as they are written.
func editDocuments(text string, selected func(object) bool, edit func(object) object) (edited string, found bool) {
	var parts []string
	for _, part := range documentSeparator.Split(text, -1) {
		if content, err := values.Decode([]byte(part)); err == nil && selected(content) {
			found = true
			part = ""
			if o := edit(content); o != nil {
				part = encode(o)
			}
		}
		if strings.TrimSpace(part) != "" {
			parts = append(parts, strings.Trim(part, "\n")+"\n")
		}
	}
	return strings.Join(parts, "---\n"), found
}

// encode cannot fail on what was decoded.
func encode(value any) string {
	text, _ := yaml.Marshal(value)
	return string(text)
}

// setField sets a field of a manifest, or has every HelmRelease patch the object. A nil value removes the field.
func setField(files flux.Files, s Subject, value any, field []string) bool {
	for _, key := range slices.Backward(field) {
		value = map[string]any{key: value}
	}

	change, _ := value.(map[string]any)
	if editManifests(files, s, func(o object) object { return values.MergePatch(o, change) }) {
		return true
	}

	header := map[string]any{"apiVersion": "v1", "kind": s.Kind, "metadata": map[string]any{"name": s.Name}}
	patch := values.MergePatch(header, change)
	target := object{"kind": s.Kind, "name": s.Name}
	renderer := object{"kustomize": object{"patches": []object{{"target": target, "patch": encode(patch)}}}}
	return editManifests(files, Subject{Kind: "HelmRelease"}, func(o object) object {
		if spec := o.part("spec"); spec != nil {
			spec["postRenderers"] = append(o.list("spec", "postRenderers"), renderer)
		}
		return o
	})
}

// removeManifest also removes a file that this leaves empty, and its line in a kustomization.yaml.
func removeManifest(files flux.Files, s Subject) bool {
	found := editManifests(files, s, func(object) object { return nil })
	for file, text := range files {
		if text != "" {
			continue
		}
		delete(files, file)
		if list := path.Join(path.Dir(file), "kustomization.yaml"); files[list] != "" {
			files[list] = strings.Replace(files[list], "- "+path.Base(file)+"\n", "", 1)
		}
	}
	return found
}

// replaceText edits all files, and gives the version of each edited chart a suffix.
func replaceText(files flux.Files, form *regexp.Regexp, with, suffix string) {
	for file, text := range maps.Clone(files) {
		if !form.MatchString(text) {
			continue
		}
		files[file] = form.ReplaceAllString(text, with)
		for _, chart := range chartFolders(files) {
			if metadata := path.Join(chart, "Chart.yaml"); within(file, []string{chart}) {
				files[metadata] = chartVersion.ReplaceAllString(files[metadata], "version: ${1}-"+suffix)
			}
		}
	}
}

// copyCharts replaces the charts of a revision with those of another one, and reports whether there are any.
func copyCharts(to, from flux.Files) bool {
	charts := chartFolders(from)
	maps.DeleteFunc(to, func(file, _ string) bool { return within(file, charts) })
	for file, text := range from {
		if within(file, charts) {
			to[file] = text
		}
	}
	return len(charts) > 0
}
