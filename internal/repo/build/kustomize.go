package build

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// errBuild is behind every error of Kustomize.
var errBuild = errors.New("kustomize build failed")

// built is one resource of a build, before variables are replaced.
type built struct {
	shared
	origins *resourceOrigins
}

// kustomize builds a folder with all that it builds on, and returns those folders as they were built.
func (p *planner) kustomize(root *folder) ([]built, []*folder, error) {
	folders, err := p.closure(root)
	if err != nil {
		return nil, folders, err
	}
	if plain, ok := p.untransformed(folders); ok {
		return plain, folders, nil
	}
	unfolded, _ := p.byNamespace(folders)
	if charts := p.chartsOf(unfolded); len(charts) > 0 {
		folders = withCharts(unfolded, charts)
	}
	resources, folders, err := buildTolerantly(folders, p.repository.cache.buildAsWritten)
	if err != nil {
		return nil, folders, err
	}
	second := &markedBuild{planner: p, root: folders[0], folders: folders}
	out := make([]built, 0, len(resources))
	for i, r := range resources {
		if chartMarkOf(r.object) == "" {
			out = append(out, built{r.shared, &resourceOrigins{build: second, number: i, count: len(resources), kind: r.kind, name: r.name}})
		}
	}
	return out, folders, nil
}

// resource is an object as Kustomize returns it, with the kind and the name it had in its file.
type resource struct {
	shared
	kind, name string
	// file and document say where it stands, if no build has changed it.
	file, document string
}

// copiedBuild builds the copy of some folders, and fails where a released Kustomize does.
func copiedBuild(root *folder, folders []*folder, content func(copied) []byte) ([]resource, error) {
	resources, err := runKustomize(root, folders, content)
	if err != nil {
		return nil, err
	}
	if err := checkPatchedNumberKeys(resources, root, folders, content); err != nil {
		return nil, err
	}
	return resources, nil
}

// runKustomize hands Kustomize the copy of some folders. It may panic on hostile input.
func runKustomize(root *folder, folders []*folder, content func(copied) []byte) (out []resource, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: kustomize stopped unexpectedly in %s", errBuild, root.dir)
		}
	}()
	files, custom, err := memory(folders, content)
	if err != nil {
		return nil, err
	}
	begin := kustomizeState.builtIn
	if custom {
		begin = kustomizeState.custom
	}
	defer begin()()
	found, err := krusty.MakeKustomizer(&krusty.Options{
		Reorder: krusty.ReorderOptionNone, LoadRestrictions: types.LoadRestrictionsNone, PluginConfig: types.DisabledPluginConfig(),
	}).Run(files, copyPath(repositoryRoot, root.dir))
	if err != nil && strings.Contains(err.Error(), "has invalid utf8 bytes") { // Kustomize prints the line, which may be a Secret's.
		return nil, errEnvEncoding
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", errBuild, sentence(err.Error()))
	}
	return read(found)
}

// memory writes the copy, and reports whether it changes what Kustomize knows about kinds.
func memory(folders []*folder, content func(copied) []byte) (files filesys.FileSystem, custom bool, err error) {
	if err := strayPaths(folders); err != nil {
		return nil, false, err
	}
	files = filesys.MakeFsInMemory()
	for _, f := range folders {
		custom = custom || len(f.kustomization.OpenAPI) > 0
		data, err := json.Marshal(f.kustomization)
		if err != nil {
			return nil, false, fmt.Errorf("%w: write the kustomization of %s: %w", errBuild, f.dir, err)
		}
		if err := files.WriteFile(copyPath(repositoryRoot, path.Join(f.dir, "kustomization.yaml")), data); err != nil {
			return nil, false, fmt.Errorf("%w: copy %s: %w", errBuild, f.dir, err)
		}
		for name, c := range f.copied {
			if err := files.WriteFile(name, content(c)); err != nil {
				return nil, false, fmt.Errorf("%w: copy %s: %w", errBuild, name, err)
			}
		}
	}
	return files, custom, nil
}

func strayPaths(folders []*folder) error {
	for _, f := range folders {
		if name := strayPath(f.kustomization); name != "" {
			return fmt.Errorf("%w: %s names %q, which is not copied", errInvalid, f.dir, name)
		}
	}
	return nil
}

// strayPath returns a path of a kustomization that leads out of the copy, where Kustomize would start git for it. It finds one only where a
// field was forgotten when it was rewritten.
func strayPath(k types.Kustomization) string {
	paths := slices.Concat(k.Resources, k.Components, k.Generators, k.Transformers, k.Validators, k.Configurations, k.Crds)
	for _, patch := range k.Patches {
		paths = append(paths, patch.Path)
	}
	for _, replacement := range k.Replacements {
		paths = append(paths, replacement.Path)
	}
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-"
	for _, name := range paths {
		below := func(root string) bool { return strings.HasPrefix(name, root+"/") }
		if name != "" && (strings.Trim(name, allowed) != "" || !slices.ContainsFunc([]string{"..", repositoryRoot, patchRoot, inputRoot}, below)) {
			return name
		}
	}
	return ""
}

func read(found resmap.ResMap) ([]resource, error) {
	out := make([]resource, 0, found.Size())
	for _, r := range found.Resources() {
		next := resource{kind: r.GetKind(), name: r.OrgId().Name, shared: shared{object: directObject(r.YNode())}}
		if next.object == nil {
			if hasNumberKey(r.YNode()) {
				return nil, fmt.Errorf("%w: %s %s: %w", errBuild, r.GetKind(), r.GetName(), errNumberKey)
			}
			if data, err := r.MarshalJSON(); err != nil || jsonnumbers.Unmarshal(data, &next.object) != nil {
				return nil, fmt.Errorf("%w: read %s %s", errBuild, r.GetKind(), r.GetName())
			}
		}
		out = append(out, next)
	}
	return out, nil
}

// sentence takes the reason out of a message of Kustomize, which repeats itself for every folder on the way.
func sentence(message string) string {
	message = strings.NewReplacer(`\"`, `"`, repositoryRoot+"/", "", patchRoot+"/", "", inputRoot+"/", "").Replace(message)
	if found := regexp.MustCompile(`accumulating resources from '([^']*)': (.*)': new root '`).FindStringSubmatch(message); found != nil {
		message = found[1] + ": " + found[2]
	}
	// Kustomize prints Go structs here, with the literals of a Secret among them.
	if found := regexp.MustCompile(`id resid\.ResId\{.*?Kind:\W+(\w+).*?Name:\W+([\w.-]+).*?\} ([^"\n]*)`).FindStringSubmatch(message); found != nil {
		return fmt.Sprintf("generated %s %q %s", found[1], found[2], found[3])
	}
	// Here it prints whole objects.
	if found := regexp.MustCompile(`(?s)produces ID conflict: .*?/previousKinds\W+(\w+).*?/previousNames\W+([\w.:-]+)`).FindStringSubmatch(message); found != nil {
		return fmt.Sprintf("the namespace of an overlay gives two objects the same ID: %s %q", found[1], found[2])
	}
	for _, noise := range []string{
		`recursed (?:accumulation of|merging from) path '[^']*': `, `accumulateDirectory: "`, `accumulating (?:resources|components): `,
		`merging from generator &\{(?s:.*)\}: `, "trouble configuring builtin [^`]*`[^`]*`: ",
		`[^\s']*` + chartPrefix + `[\w-]+'?: `, // No user has the file of a chart's output.
	} {
		if found := regexp.MustCompile(noise).FindAllStringIndex(message, -1); found != nil {
			message = message[found[len(found)-1][1]:]
		}
	}
	message = regexp.MustCompile(`': new root '[^']*`+chartPrefix+`.*`).ReplaceAllString(message, "")
	// Only here does the cause follow on a line of its own. Other lines may quote a resource.
	message = regexp.MustCompile(`(Failed to read kustomization file under [^\n]*?:)(?:\n|\\n)`).ReplaceAllString(message, "$1 ")
	message, _, _ = strings.Cut(message, "\n")
	message, _, _ = strings.Cut(message, `{"apiVersion":`)
	message = strings.TrimRight(message, `". `)
	return finding.Shorten(message, 300, "...")
}
