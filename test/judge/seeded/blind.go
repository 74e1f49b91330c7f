package seeded

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// editBlindly deletes, renames, moves or changes any file, folder, list entry or field, and says how. It may do
// nothing. It spares a root that only a person applies, since the files do not say what that person does.
func (f *fleet) editBlindly(files flux.Files) string {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(name string) bool { return name == rootByHand })
	file := pick(f, names)
	folder := path.Dir(file)
	switch f.IntN(16) {
	case 0, 1:
		delete(files, file)
		return "delete the file " + file
	case 2:
		base := path.Base(file)
		newName := pick(f, []string{"new-" + base, base + ".bak", strings.TrimSuffix(base, ".yaml") + ".yml"})
		return move(files, file, path.Join(folder, newName))
	case 3, 4:
		return move(files, file, path.Join(path.Dir(pick(f, names)), path.Base(file)))
	case 5:
		if f.oneIn(2) {
			return move(files, folder, folder+"-old")
		}
		maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, folder+"/") })
		return "delete the folder " + folder
	}
	if documents := decode(files[file]); len(documents) > 0 {
		return f.editDocument(files, file, documents)
	}

	lines := strings.SplitAfter(files[file], "\n")
	at := f.IntN(len(lines))
	files[file] = strings.Join(slices.Delete(lines, at, at+1), "")
	return fmt.Sprintf("delete line %d of %s", at+1, file)
}

// move renames a file or a folder.
func move(files flux.Files, from, to string) string {
	if _, exists := files[to]; exists {
		return ""
	}
	for name, text := range maps.Clone(files) {
		if name == from || strings.HasPrefix(name, from+"/") {
			delete(files, name)
			files[to+strings.TrimPrefix(name, from)] = text
		}
	}
	return "move " + from + " to " + to
}

// decode returns the documents of a file, or nothing for a template.
func decode(text string) []fields {
	var documents []fields
	for part := range strings.SplitSeq(text, "---\n") {
		document, err := values.Decode([]byte(part))
		if err != nil {
			return nil
		}
		documents = append(documents, document)
	}
	return documents
}

// slot is a field or a list entry of a document.
type slot struct {
	path, key string
	value     any
	set       func(any)
	remove    func()
	// in is the map that has the field, or nil for a list entry.
	in fields
}

// slots returns every field and list entry below a value, in a fixed order. replace overwrites the value itself.
func slots(at, key string, value any, replace func(any)) []slot {
	var found []slot
	switch value := value.(type) {
	case fields:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			s := slot{
				path:   strings.TrimPrefix(at+"."+key, "."),
				key:    key,
				value:  value[key],
				set:    func(v any) { value[key] = v },
				remove: func() { delete(value, key) },
				in:     value,
			}
			found = append(append(found, s), slots(s.path, key, s.value, s.set)...)
		}
	case []any:
		for i := range value {
			s := slot{
				path:   fmt.Sprintf("%s[%d]", at, i),
				key:    key,
				value:  value[i],
				set:    func(v any) { value[i] = v },
				remove: func() { replace(slices.Delete(value, i, i+1)) },
			}
			found = append(append(found, s), slots(s.path, key, s.value, s.set)...)
		}
	}
	return found
}

// editDocument deletes a document of a file, or deletes, renames or changes one of its fields.
func (f *fleet) editDocument(files flux.Files, file string, documents []fields) string {
	at := f.IntN(len(documents))
	document := documents[at]
	kind := values.StringAt(document, "kind")
	name := values.StringAt(document, "metadata", "name")
	title := strings.Join(strings.Fields(kind+" "+name+" in "+file), " ")
	all := slots("", "", document, nil)
	if len(all) == 0 {
		return ""
	}

	var description string
	s := pick(f, all)
	// A document without its type or its metadata fails in one way, which needs few seeds.
	if !strings.ContainsAny(s.path, ".[") && !f.oneIn(4) {
		s = pick(f, all)
	}

	switch n := f.IntN(10); {
	case n == 0 && len(documents) > 1:
		documents = slices.Delete(documents, at, at+1)
		description = "delete the document"
	case n < 3:
		s.remove()
		description = "delete the field " + s.path
	case n == 3 && s.in != nil:
		s.remove()
		s.in[s.key+"s"] = s.value
		description = "rename the field " + s.path
	default:
		value := f.otherValue(files, s)
		if value == nil || value == s.value {
			return ""
		}
		s.set(value)
		description = fmt.Sprintf("change %s to %#v", s.path, value)
	}

	files[file] = encode(documents...)
	return description + " of " + title
}

var firstNumber = regexp.MustCompile(`\d+`)

// otherValue returns a value like that of a slot, or nil. An address stays, since the suite serves only its own.
func (f *fleet) otherValue(files flux.Files, s slot) any {
	switch value := s.value.(type) {
	case bool:
		return !value
	case int64:
		return pick(f, []any{value + 1, value - 1, strconv.FormatInt(value, 10)})
	case float64:
		return pick(f, []any{value + 1, value - 1, fmt.Sprint(value)})
	case string:
		if strings.Contains(value, "://") {
			return nil
		}
		choices := []any{value + "-b"}
		if number := firstNumber.FindString(value); number != "" {
			n, _ := strconv.Atoi(number)
			choices = append(
				choices,
				strings.Replace(value, number, strconv.Itoa(n+1), 1),
				strings.Replace(value, number, strconv.Itoa(max(n-1, 1)), 1),
			)
		}
		return pick(f, append(choices, pick(f, valuesOfKey(files, s.key))))
	}
	return nil
}

// valuesOfKey returns the strings that a key has anywhere in a repository, as a line copied from there would bring
// them.
func valuesOfKey(files flux.Files, key string) []any {
	var found []any
	for _, file := range slices.Sorted(maps.Keys(files)) {
		for _, document := range decode(files[file]) {
			for _, s := range slots("", "", document, nil) {
				if _, text := s.value.(string); text && s.key == key {
					found = append(found, s.value)
				}
			}
		}
	}
	return found
}

// EditBlindly returns a copy of any files with one blind edit, and says which.
func EditBlindly(seed int, files flux.Files) (flux.Files, string) {
	f := &fleet{Rand: rand.New(rand.NewPCG(uint64(seed), 3))}
	for {
		edited := maps.Clone(files)
		if description := f.editBlindly(edited); description != "" && !maps.Equal(edited, files) {
			return edited, description
		}
	}
}
