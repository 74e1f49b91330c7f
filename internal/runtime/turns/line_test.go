package turns

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"testing/quick"
	"time"
)

// clock is a time that passes when it is told to.
type clock struct{ at time.Time }

func (c *clock) now() time.Time { return c.at }

func (c *clock) pass(d time.Duration) { c.at = c.at.Add(d) }

// served takes what the line gives until there is nothing more, and frees each slot at once.
func served(l *Line[string]) []string {
	var out []string
	for {
		item, _, ok := l.Next()
		if !ok {
			return out
		}
		out = append(out, item)
		l.Done(item)
	}
}

func addAll(l *Line[string], namespace string, class Class, count int) {
	for i := range count {
		l.Add(namespace, class, fmt.Sprintf("%s%d", namespace, i))
	}
}

func TestNamespacesAreServedInTurnAndNotFirstComeFirstServed(t *testing.T) {
	l := NewLine[string](Limits{Slots: 2}, nil)
	addAll(l, "a", Normal, 4)
	addAll(l, "b", Normal, 2)
	addAll(l, "c", Normal, 1)
	if got, want := served(l), []string{"a0", "b0", "c0", "a1", "b1", "a2", "a3"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
}

func TestWithinANamespaceWhatIsUrgentComesFirstAndWhatIsLongLast(t *testing.T) {
	l := NewLine[string](Limits{Slots: 2}, nil)
	for _, item := range []struct {
		name  string
		class Class
	}{{"long", Long}, {"normal", Normal}, {"urgent", Urgent}, {"second normal", Normal}, {"second urgent", Urgent}} {
		l.Add("a", item.class, item.name)
	}
	if got, want := served(l), []string{"urgent", "second urgent", "normal", "second normal", "long"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
}

func TestWhatIsUrgentPassesTheNormalWorkOfOthersEveryOtherTurn(t *testing.T) {
	l := NewLine[string](Limits{Slots: 2}, nil)
	addAll(l, "a", Normal, 1)
	addAll(l, "b", Normal, 1)
	addAll(l, "c", Urgent, 4)
	if got, want := served(l), []string{"c0", "a0", "c1", "b0", "c2", "c3"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
}

func TestOneNamespaceHoldsNoMoreThanItsShare(t *testing.T) {
	l := NewLine[string](Limits{Slots: 8, Share: 2}, nil)
	addAll(l, "a", Normal, 20)
	addAll(l, "b", Normal, 1)
	var got []string
	for item, _, ok := l.Next(); ok; item, _, ok = l.Next() {
		got = append(got, item)
	}
	if want := []string{"a0", "b0", "a1"}; !slices.Equal(got, want) {
		t.Errorf("%v run at once, want %v", got, want)
	}
}

func TestOneNamespaceHoldsAtMostHalfOfTheSlots(t *testing.T) {
	for slots, want := range map[int]int{1: 1, 2: 1, 3: 2, 4: 2, 8: 4} {
		l := NewLine[string](Limits{Slots: slots}, nil)
		addAll(l, "a", Normal, 20)
		got := 0
		for _, _, ok := l.Next(); ok; _, _, ok = l.Next() {
			got++
		}
		if got != want {
			t.Errorf("of %d slots one namespace holds %d, want %d", slots, got, want)
		}
		if l.Ready() != 0 {
			t.Errorf("%d items are ready although none may run", l.Ready())
		}
		if l.Add("b", Normal, "b0"); slots > 1 && l.Ready() == 0 {
			t.Errorf("of %d slots none is left for another namespace", slots)
		}
	}
}

func TestLongWorkOfAnyNumberOfNamespacesLeavesASlot(t *testing.T) {
	l := NewLine[string](Limits{Slots: 3}, nil)
	for i := range 5 {
		l.Add(fmt.Sprint("slow", i), Long, fmt.Sprint("slow", i))
	}
	for range 2 {
		if _, long, ok := l.Next(); !ok || !long {
			t.Fatalf("long work gets no slot, or is not known for long: %v, %v", ok, long)
		}
	}
	if item, _, ok := l.Next(); ok {
		t.Fatalf("%s holds the last slot", item)
	}
	l.Add("b", Normal, "quick")
	if item, long, ok := l.Next(); !ok || long || item != "quick" {
		t.Errorf("next is %q (long: %v), want the quick one", item, long)
	}
}

func TestTheWorkOfANamespaceThatTookLongIsLongUntilItRecovers(t *testing.T) {
	const allowance = 10 * time.Second
	c := &clock{at: time.Unix(1_000_000, 0)}
	accounts := NewAccounts(allowance, c.now)
	l := NewLine[string](Limits{Slots: 2}, accounts)
	isLong := func() bool {
		t.Helper()
		l.Add("a", Urgent, "item")
		_, long, ok := l.Next()
		if !ok {
			t.Fatal("there is no turn")
		}
		l.Done("item")
		return long
	}
	if accounts.Charge("a", allowance-time.Second); isLong() {
		t.Error("it is long before the allowance is used up")
	}
	if accounts.Charge("a", time.Hour); !isLong() {
		t.Error("it is not long after the allowance is used up")
	}
	if accounts.Charge("b", time.Hour); !isLong() {
		t.Error("the time of another namespace clears the account")
	}
	end := accounts.Begin("a")
	if c.pass(time.Hour); !isLong() {
		t.Error("it recovers while its work waits")
	}
	end()
	if c.pass(allowance * recovery); !isLong() {
		t.Error("it recovers too soon")
	}
	if c.pass(time.Second); isLong() {
		t.Error("it does not recover")
	}
}

func TestAccountsForgetNamespacesThatRecovered(t *testing.T) {
	c := &clock{at: time.Unix(1_000_000, 0)}
	accounts := NewAccounts(time.Minute, c.now)
	for i := range 1000 {
		accounts.Charge(strconv.Itoa(i), time.Second)
		c.pass(time.Second)
	}
	if len(accounts.accounts) > recovery+1 {
		t.Errorf("%d namespaces are remembered", len(accounts.accounts))
	}
}

func TestWhatGivesUpLeavesTheLine(t *testing.T) {
	l := NewLine[string](Limits{Slots: 2}, nil)
	addAll(l, "a", Normal, 3)
	if !l.Remove("a", "a1") || l.Remove("a", "a1") || l.Remove("b", "a1") {
		t.Error("an item is removed once, and only from its namespace")
	}
	if got, want := served(l), []string{"a0", "a2"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
	l.Add("a", Normal, "last")
	l.Remove("a", "last")
	if got := served(l); len(got) > 0 {
		t.Errorf("served %v of an empty line", got)
	}
}

// TestWhateverHappensALineKeepsItsBounds plays random events and compares the line with its promises after each.
func TestWhateverHappensALineKeepsItsBounds(t *testing.T) {
	holds := func(slots uint8, events []uint16) bool {
		limits := Limits{Slots: int(slots%6) + 1}
		l := NewLine[string](limits, nil)
		waiting, running := map[string]bool{}, map[string]string{}
		for i, event := range events {
			namespace, item := strconv.Itoa(int(event%5)), strconv.Itoa(i)
			switch event / 5 % 4 {
			case 0, 1:
				l.Add(namespace, Class(event/20%3), item)
				waiting[item] = true
			case 2:
				ready := l.Ready()
				got, _, ok := l.Next()
				if ok != (ready > 0) || (ok && !waiting[got]) {
					return false
				}
				if ok {
					running[got] = l.running[got].namespace
					delete(waiting, got)
				}
			case 3:
				for got := range running {
					l.Done(got)
					delete(running, got)
					break
				}
			}
			held := map[string]int{}
			for _, namespace := range running {
				held[namespace]++
				if held[namespace] > (limits.Slots+1)/2 {
					return false
				}
			}
			if len(running)+len(waiting) == 0 && len(l.namespaces) > 0 {
				return false
			}
			if len(running) > limits.Slots || (len(running) == 0 && len(waiting) > 0 && l.Ready() == 0) {
				return false
			}
		}
		return true
	}
	if err := quick.Check(holds, &quick.Config{MaxCount: 2000}); err != nil {
		t.Error(err)
	}
}
