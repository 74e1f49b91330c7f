package report

import (
	"fmt"
	"io"
	"path"
	"strings"
)

// writeGitHub prints a workflow command for each result, which GitHub shows at its line of a pull request.
func writeGitHub(r *report, w io.Writer) error {
	// The characters that GitHub takes for the syntax of a command.
	message := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	for _, f := range byCause(r.results) {
		file := Plain(path.Clean(f.File))
		title := property.Replace(string(f.Code))

		// The job log shows only the message, so the message repeats the position.
		text := fmt.Sprintf("%s:%d: %s", file, f.Line, f.text())

		printf(w, "::%s file=%s,line=%d,col=%d,title=%s::%s\n",
			f.level("notice"), property.Replace(file), f.Line, f.Column, title, message.Replace(text))
	}
	for _, note := range r.summary.Notes {
		printf(w, "::notice title=portcullis::%s\n", message.Replace(Plain(note)))
	}
	return nil
}
