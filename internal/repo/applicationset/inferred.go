package applicationset

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// globSyntax matches the special parts of a glob: **/, *, ?, [abc] and {a,b}.
var globSyntax = regexp.MustCompile(`\*\*/|\*+|\?|\[[^\]]*\]|\{[^}]*\}`)

// inferFromPaths runs a Git generator whose paths contain marks, the placeholders of unknown parameters.
//
// The repository suggests the values of the marks: for the path "clusters/⟦name⟧/*", the folder clusters/eu/web
// suggests a cluster named "eu". If nothing matches, all parameters of the generator are unknown.
func (e *expansion) inferFromPaths(field string, config map[string]any, source listing, files fs.FS) []parameters {
	entries := list(config["files"])
	newMatcher := e.matchFile
	if source.folders {
		entries = list(config["directories"])
		newMatcher = matchFolder
	}

	patterns, specific := compileIncludedPaths(entries)
	if !specific {
		return []parameters{anyParameters()}
	}

	var generated []parameters
	for _, name := range e.listed(source, files) {
		inferred, matches := inferMarkValues(patterns, name)
		if !matches {
			continue
		}

		// The patterns are loose. With the values filled in, the generator's own rules and exclusions decide.
		filledEntries := list(replaceInStrings(entries, inferred.replacer()))
		if len(chosen([]string{name}, filledEntries, newMatcher)) == 0 {
			continue
		}
		if len(inferred.marks) == 1 && e.out.Selectors.RuleOut(inferred.marks[0], inferred.values[0]) {
			continue
		}

		matched, err := e.readMatch(source, files, name, text(config["pathParamPrefix"]))
		if err != nil {
			e.reportInferredFailure(field+".files", err)
			continue
		}
		for _, params := range matched {
			params.assumed = true
			params.inferred = inferred
			generated = append(generated, params)
		}
	}

	if len(generated) == 0 {
		return []parameters{anyParameters()}
	}
	return generated
}

// readMatch returns the parameters that a Git generator yields for one folder or file.
func (e *expansion) readMatch(source listing, files fs.FS, name, prefix string) ([]parameters, error) {
	if source.folders {
		return []parameters{{values: e.pathParameters(name, "", prefix)}}, nil
	}
	return e.fileParameters(files, name, prefix)
}

// reportInferredFailure reports an error as "not checked", because Argo CD meets it only if an inferred value is real.
func (e *expansion) reportInferredFailure(field string, err error) {
	e.note(Problem{
		Field:   field,
		Passes:  true,
		Limit:   true,
		Message: "an Application that it may generate is not checked: " + err.Error(),
		Fix:     fixFor(err),
	})
}

// compileIncludedPaths compiles the paths that a Git generator includes. specific is false if one of them is too
// general to infer anything from.
func compileIncludedPaths(entries []any) (patterns []markedPath, specific bool) {
	for _, item := range entries {
		entry := table(item)
		if entry["exclude"] == true {
			continue
		}

		glob := path.Clean(strings.TrimPrefix(text(entry["path"]), "/"))
		if isTooGeneral(glob) {
			return nil, false
		}
		patterns = append(patterns, compileMarkedPath(glob))
	}
	return patterns, true
}

// isTooGeneral reports whether a path has only marks, stars and an extension. "⟦name⟧/*.yaml" matches unrelated files.
func isTooGeneral(glob string) bool {
	pattern := Pattern(glob)
	withoutExtension := strings.TrimSuffix(pattern, path.Ext(pattern))
	return strings.Trim(withoutExtension, "*/") == ""
}

// markedPath extracts the values of marks from the name of a file. It matches more names than the generator does.
type markedPath struct {
	marks []string
	// matcher has one capturing group for each mark.
	matcher *regexp.Regexp
}

func compileMarkedPath(glob string) markedPath {
	marks := markPattern.FindAllString(glob, -1)
	betweenMarks := markPattern.Split(strings.ToValidUTF8(glob, ""), -1)

	var expression strings.Builder
	for i, part := range betweenMarks {
		expression.WriteString(looseGlobExpression(part))
		if i >= len(marks) {
			continue
		}

		if markWithoutSlash.MatchString(marks[i]) {
			expression.WriteString("([^/]+)")
		} else {
			expression.WriteString("(.+?)")
		}
	}

	// A path that names a folder also matches everything in that folder.
	return markedPath{marks: marks, matcher: regexp.MustCompile("^" + expression.String() + "(?:/.*)?$")}
}

// looseGlobExpression converts a glob into a regular expression in which each special part matches anything.
func looseGlobExpression(glob string) string {
	literals := globSyntax.Split(glob, -1)
	for i, literal := range literals {
		literals[i] = regexp.QuoteMeta(literal)
	}
	return strings.Join(literals, ".*")
}

// inferMarkValues takes the values of the marks from the first pattern that matches the name.
func inferMarkValues(patterns []markedPath, name string) (inferred markValues, matches bool) {
	for _, pattern := range patterns {
		if groups := pattern.matcher.FindStringSubmatch(name); groups != nil {
			return markValues{marks: pattern.marks, values: groups[1:]}, true
		}
	}
	return markValues{}, false
}
