package layout

import (
	"errors"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"mvdan.cc/sh/v3/syntax"
)

// BackupUtility is the toolbox's program that makes a backup.
const BackupUtility = "backup-utility"

// maxScript bounds the text that is parsed. The chart's command lines have about a hundred bytes,
// and values can add any script.
const maxScript = 16 << 10

// ErrNoWait says that a toolbox does something other than set itself up and wait. It quotes
// nothing, since a command can hold a password.
var ErrNoWait = errors.New("the toolbox's command does not end in a wait, such as sleep inf")

// parse returns an empty script if the text is not valid shell.
func parse(script string) *syntax.File {
	if len(script) > maxScript {
		return &syntax.File{}
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return &syntax.File{}
	}
	return file
}

// CommandOf returns the command line of a container.
func CommandOf(container map[string]any) []string {
	command, _, _ := unstructured.NestedStringSlice(container, "command")
	args, _, _ := unstructured.NestedStringSlice(container, "args")
	return append(command, args...)
}

// Script returns the text that a command line, such as bash -c TEXT, gives to a shell. It is empty for any other.
func Script(command []string) string {
	if len(command) != 3 || !slices.Contains([]string{"sh", "bash"}, path.Base(command[0])) {
		return ""
	}
	if flags := command[1]; !strings.HasPrefix(flags, "-") || !strings.Contains(flags, "c") {
		return ""
	}
	return command[2]
}

// BackupScript returns what the command line of a toolbox does to set up its credentials, with
// BackupUtility in place of its final wait.
func BackupScript(command []string) (string, error) {
	if len(command) == 0 || isWait(command) { // It sets nothing up.
		return BackupUtility, nil
	}

	script := Script(command)
	var wait *syntax.Stmt
	for _, statement := range slices.Backward(parse(script).Stmts) {
		if onlyWaits(statement) {
			wait = statement
			continue
		}
		if list, isList := statement.Cmd.(*syntax.BinaryCmd); isList && list.Op == syntax.AndStmt && onlyWaits(list.Y) {
			wait = list.Y
		}
		break
	}

	if wait == nil {
		return "", ErrNoWait
	}

	return script[:wait.Pos().Offset()] + BackupUtility, nil
}

func isWait(words []string) bool {
	if len(words) == 0 {
		return false
	}
	switch path.Base(words[0]) {
	case "exec":
		return isWait(words[1:])
	case "sleep", "wait":
		return true
	case "tail":
		return slices.Contains(words, "/dev/null")
	}
	return false
}

// onlyWaits reports whether a statement waits, also in a loop, and does nothing else.
func onlyWaits(statement *syntax.Stmt) bool {
	waits := false
	for _, words := range commandsIn(statement) {
		if isWait(words) {
			waits = true
		} else if !slices.Contains([]string{":", "true", "false"}, words[0]) {
			return false
		}
	}
	return waits
}

// commandsIn returns the words of each simple command below a node. A test in [[ ]] counts as one
// with the command test.
func commandsIn(root syntax.Node) [][]string {
	var out [][]string
	syntax.Walk(root, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CallExpr:
			words := make([]string, max(1, len(node.Args))) // An assignment has none.
			for i, word := range node.Args {
				words[i] = literal(word)
			}
			out = append(out, words)
		case *syntax.UnaryTest:
			out = append(out, []string{"test", literal(node.X)})
		}
		return true
	})
	return out
}

// literal returns a word without its quotes, and with a dollar sign for each expansion.
func literal(word syntax.Node) string {
	var text strings.Builder
	syntax.Walk(word, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Lit:
			text.WriteString(node.Value)
		case *syntax.SglQuoted:
			text.WriteString(node.Value)
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.ArithmExp:
			text.WriteString("$")
			return false
		}
		return true
	})
	return text.String()
}

// BackupArgs returns the arguments with which a script calls BackupUtility, and false if it does
// not call it by that name. Only such a call can be wrapped in a shell function.
func BackupArgs(script string) ([]string, bool) {
	for _, words := range commandsIn(parse(script)) {
		if words[0] == BackupUtility {
			return words[1:], true
		}
	}
	return nil, false
}

// RequiredFiles returns the files in SecretsFolder that a script copies without a test that they
// exist, and without going on after a failure.
func RequiredFiles(script string) []string {
	if !strings.Contains(script, SecretsFolder) {
		return nil
	}

	file := parse(script)
	var copied, optional []string
	syntax.Walk(file, func(node syntax.Node) bool {
		if list, isList := node.(*syntax.BinaryCmd); isList && list.Op == syntax.OrStmt {
			optional = append(optional, slices.Concat(commandsIn(list)...)...)
			return false
		}
		return true
	})
	for _, words := range commandsIn(file) {
		switch words[0] {
		case "test", "[":
			optional = append(optional, words...)
		case "cp":
			copied = append(copied, words[:len(words)-1]...)
		}
	}

	return slices.DeleteFunc(copied, func(word string) bool {
		return !strings.HasPrefix(word, SecretsFolder) || strings.ContainsAny(word, "$*?") ||
			slices.Contains(optional, word)
	})
}
