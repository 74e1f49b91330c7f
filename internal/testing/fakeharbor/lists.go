package fakeharbor

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// list answers with a page of what matches the query.
func list(w http.ResponseWriter, r *http.Request, all []Object, matches func(Object) bool) {
	page, size := integer(r, "page", 1), integer(r, "page_size", 10)
	if size > 100 {
		refuse(w, http.StatusUnprocessableEntity, "page_size in query should be less than or equal to 100")
		return
	}
	found := []Object{}
	for _, o := range all {
		if matches(o) && asked(r, o) {
			found = append(found, o)
		}
	}
	w.Header().Set("X-Total-Count", strconv.Itoa(len(found)))
	from := min((page-1)*size, len(found))
	send(w, found[from:min(from+size, len(found))])
}

// search answers a search for users or groups. Unlike a list it minds case, puts short names first, and ignores the number of the page.
func search(w http.ResponseWriter, r *http.Request, all []Object, field, term string) {
	all = slices.DeleteFunc(all, func(o Object) bool { return !fuzzy(text(o, field), term) || !strings.Contains(text(o, field), term) })
	slices.SortStableFunc(all, func(a, b Object) int { return len(text(a, field)) - len(text(b, field)) })
	send(w, all[:min(len(all), integer(r, "page_size", 10))])
}

func integer(r *http.Request, name string, otherwise int) int {
	n, err := strconv.Atoi(r.URL.Query().Get(name))
	if err != nil {
		return otherwise
	}
	return n
}

// asked applies the query q: exact values or parts after a tilde, decoded once more than other parameters. A field that an object does not have matches everything.
func asked(r *http.Request, o Object) bool {
	for term := range strings.SplitSeq(r.URL.Query().Get("q"), ",") {
		field, value, ok := strings.Cut(term, "=")
		has, known := o[field]
		if decoded, err := url.QueryUnescape(value); err == nil {
			value = decoded
		}
		matches := fmt.Sprint(has) == strings.TrimPrefix(value, `\`)
		if part, isPart := strings.CutPrefix(value, "~"); isPart {
			matches = fuzzy(fmt.Sprint(has), part)
		}
		if ok && known && !matches {
			return false
		}
	}
	return true
}
