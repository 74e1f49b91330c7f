package binding

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DecodeERB puts these markers in place of template output that only the running container knows.
const (
	// loadedFilePrefix is followed by the path of the YAML file whose content the template inserts.
	loadedFilePrefix = "loaded-from:"
	// unknownOutput stands for any other output, such as a password.
	unknownOutput = "unknown"
)

var (
	// templateTag matches an ERB tag, <% ... %>, or a gomplate action, {% ... %}.
	templateTag = regexp.MustCompile(`(?s)<%.*?%>|\{%.*?%\}`)
	// gomplateLine matches a line that has nothing but gomplate actions.
	gomplateLine = regexp.MustCompile(`(?m)^[ \t]*(?:\{%(?:[^%]|%[^}])*%\}[ \t]*)+$`)
	// loadFileCall captures the path in a call such as YAML.load_file("/etc/gitlab/objectstorage/lfs").
	loadFileCall = regexp.MustCompile(`YAML\.load_file\(["']([\w./-]+)["']\)`)
)

// DecodeERB decodes a YAML file that still contains ERB or gomplate tags. GitLab's containers evaluate these tags
// when they start, so DecodeERB replaces them with markers. For example,
//
//	url: redis://:<%= File.read("/etc/password") %>@cache:6379
//
// is decoded as
//
//	url: redis://:unknown@cache:6379
func DecodeERB(text string) (map[string]any, error) {
	// Actions on a line of their own print whole lines or nothing. A marker there would not be valid YAML.
	if strings.Contains(text, "{%") {
		text = gomplateLine.ReplaceAllString(text, "")
	}

	plainYAML := templateTag.ReplaceAllStringFunc(text, markerForTag)
	return values.Decode([]byte(plainYAML))
}

// markerForTag returns the text that stands for the output of a template tag.
func markerForTag(tag string) string {
	if match := loadFileCall.FindStringSubmatch(tag); match != nil {
		return loadedFilePrefix + match[1]
	}

	printsNothing := strings.HasPrefix(tag, "<%") && !strings.HasPrefix(tag, "<%=")
	if printsNothing {
		return ""
	}
	return unknownOutput
}
