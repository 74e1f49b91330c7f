package build

import (
	"bytes"
	"path"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// inputs turns all that generators read into files of the copy: each value has a mark of its own.
func (w *rewriter) inputs() {
	k := &w.folder.kustomization
	for i := range k.ConfigMapGenerator {
		w.generator(&k.ConfigMapGenerator[i].KvPairSources, "configMapGenerator", index(i))
	}
	for i := range k.SecretGenerator {
		w.generator(&k.SecretGenerator[i].KvPairSources, "secretGenerator", index(i))
	}
}

func (w *rewriter) generator(pairs *types.KvPairSources, field ...string) {
	item := w.written(field...)
	data := (&origin{place: item.place, at: item.at, value: item.value}).child("data", item.at, item.value)
	var files, environments []string
	for j, entry := range pairs.FileSources {
		key, name, found := strings.Cut(entry, "=")
		if !found {
			key, name = path.Base(entry), entry
		}
		if source := w.input(name, append(field, "files", index(j))); source != nil {
			files = append(files, key+"="+w.storeValue(source.text, &origin{place: source.place(), key: key, parent: data}))
		} else if w.isIgnoredByGit(name) {
			files = append(files, key+"="+w.storeValue([]byte(values.UnknownText), data))
		}
	}
	for j, entry := range pairs.LiteralSources {
		key, value, found := strings.Cut(entry, "=")
		o := w.written(append(field, "literals", index(j))...)
		if !found || key == "" {
			w.problem("a literal must be key=value", append(field, "literals", index(j))...)
			continue
		}
		files = append(files, key+"="+w.storeValue([]byte(unquote(value)), &origin{place: o.place, key: key, at: o.at, value: o.value, parent: data}))
	}
	hasUnknownKey := false
	for j, entry := range pairs.EnvSources {
		if source := w.input(entry, append(field, "envs", index(j))); source != nil {
			text := source.text
			if field[0] == "secretGenerator" {
				text = w.withoutMalformedLines(source, withoutSOPSKeys(text))
			}
			target := w.store(text, func(m *marker) []byte { return m.environment(source.label, text, data) })
			if environments = append(environments, target); len(text) != len(source.text) && flux.IsEncryptedEnv(string(source.text)) {
				w.folder.encryptedEnvs = append(w.folder.encryptedEnvs, encryptedEnv{target, source.text})
			}
		} else if w.isIgnoredByGit(entry) && !hasUnknownKey {
			files = append(files, values.UnknownText+"="+w.storeValue([]byte(values.UnknownText), data))
			hasUnknownKey = true
		}
	}
	pairs.FileSources, pairs.LiteralSources, pairs.EnvSources = files, nil, environments
}

// withoutMalformedLines reports the first line of a Secret's env file whose key the API server refuses. Kustomize takes all before the
// first "=" for the key, secret or not. So such lines are left out, and then those without a value, which may continue one.
func (w *rewriter) withoutMalformedLines(source *file, text []byte) []byte {
	if !utf8.Valid(text) || values.IsLocked(text) || flux.HasCiphertext(string(text)) {
		return text
	}
	lines, first := strings.Split(string(UTF8(text)), "\n"), 0
	for i, line := range lines {
		key, value, _ := strings.Cut(strings.TrimLeftFunc(strings.TrimSuffix(line, "\r"), unicode.IsSpace), "=")
		malformed := key != "" && key[0] != '#' && !values.HasVariable(key) && len(validation.IsConfigMapKey(key)) > 0
		if malformed && first == 0 {
			first = i + 1
		}
		if malformed || strings.Trim(value, "=") == "" {
			lines[i] = ""
		}
	}
	if first == 0 {
		return text
	}
	w.folder.problems = append(w.folder.problems, Problem{
		File: source.label, Line: first, Name: w.folder.dir,
		Message: "the line gives the Secret an invalid key",
		Remedy:  "write KEY=VALUE, with only letters, digits, '-', '_' and '.' in the key",
	})
	return []byte(strings.Join(lines, "\n"))
}

// withoutSOPSKeys blanks the lines of an env file that Flux drops when it decrypts the file before the build.
func withoutSOPSKeys(text []byte) []byte {
	if !flux.IsEncryptedEnv(string(text)) {
		return text
	}
	return sopsKey.ReplaceAll(text, nil)
}

var sopsKey = regexp.MustCompile(`(?m)^sops_.*`)

// input returns a file that a generator reads, nil if it cannot be read.
func (w *rewriter) input(name string, field []string) *file {
	full, ok := resolve(w.folder.dir, name)
	if strings.HasPrefix(name, "https://") {
		return w.fetched(name, field...)
	}
	if !ok || !w.repository.isFile(full) {
		w.missing("file", name, field...)
		return nil
	}
	source, err := w.repository.file(full)
	if err != nil {
		w.problem(err.Error(), field...)
		return nil
	}
	w.folder.reads = append(w.folder.reads, full)
	return source
}

// store adds the content of one value to the copy and returns its path.
func (w *rewriter) store(text []byte, marked func(*marker) []byte) string {
	target := copyPath(inputRoot, path.Join(w.folder.dir, "value-"+index(len(w.folder.copied))))
	own := w.newMarks(target)
	m := &marker{id: own.id}
	content := fixed(text, marked(m))
	content.marks, own.origins = own, func() []*origin { return m.origins }
	w.folder.copied[target] = content
	return target
}

func (w *rewriter) storeValue(text []byte, o *origin) string {
	return w.store(text, func(m *marker) []byte { return []byte(m.add(o)) })
}

// environment marks the values of a file of key=value lines.
func (m *marker) environment(label string, text []byte, data *origin) []byte {
	var out bytes.Buffer
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		key, _, found := strings.Cut(line, "=")
		if trimmed := strings.TrimSpace(line); !found || strings.HasPrefix(trimmed, "#") {
			out.WriteString(line)
			continue
		}
		at := place{file: label, line: number - 1}
		out.WriteString(key + "=" + m.add(&origin{place: at, key: strings.TrimSpace(key), value: scalar(""), parent: data}) + "\n")
	}
	return out.Bytes()
}

// unquote removes one pair of quotes around a literal, as Kustomize does.
func unquote(value string) string {
	if len(value) >= 2 && (value[0] == '"' || value[0] == '\'') && value[0] == value[len(value)-1] {
		return value[1 : len(value)-1]
	}
	return value
}
