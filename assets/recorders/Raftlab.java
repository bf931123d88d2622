// This file records your Raft for `raftlab check`. Save it as Raftlab.java beside your code, in the same package.
//
// 1. Add the field `Raftlab raftlab;`. Set it when the node has read its disk. Use the names of your own fields:
//
//     raftlab = new Raftlab(s -> {
//         s.node = id; s.term = currentTerm; s.vote = votedFor; s.commit = commitIndex;
//         s.role = role; // prints as follower, candidate or leader
//         s.last = log.size();
//         s.termAt = i -> log.get(i - 1).term;
//         s.commandAt = i -> log.get(i - 1).command;
//     });
//
//    If log.get(0) is a placeholder, write s.last = log.size() - 1, and use log.get(i).
//    Add 1 to s.commit only if you have no placeholder and count entries from 0.
//
// 2. Add these lines, where the node has its lock:
//
//     raftlab.record();   before the node sends a message, applies entries or asserts, and at the end of each handler
//     raftlab.saved();    after the node has written to its disk
//
// 3. Run: raftlab check -n 20 --test testElection -- mvn test -Dtest=RaftTest#{}
//
// With a snapshot, also set s.first (the first index after it) and s.before (the term of its last entry).
// s.last and i also count the entries in the snapshot.
// When the test crashes a node, set s.down from then on, and call record().
// The recorder writes to the file that the environment variable RAFTLAB names. Without RAFTLAB, it is off.

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.regex.Pattern;

/** The recorder of one node. Make a new one at each restart. */
public final class Raftlab {
    /** The state of one node. Indexes count from 1. */
    public static final class State {
        public Object node, role, vote;
        public long term, commit, last;
        public long first = 1; // the first entry after the snapshot
        public long before; // with a snapshot: the term of the entry before `first`
        public boolean down; // the test has crashed this node
        public IntToLongFunction termAt;
        public IntFunction<Object> commandAt;
    }

    /** An entry as the recording has it. */
    private static final class Entry {
        long term;
        Object command;
        String text;
    }

    private static final FileOutputStream FILE = open(System.getenv("RAFTLAB"));
    private static final AtomicLong BOOTS = new AtomicLong(System.currentTimeMillis() * 1000);
    private static final AtomicLong LINES = new AtomicLong(); // The numbers show that no line is missing.
    // The same command has a different address on each node.
    private static final Pattern ADDRESS = Pattern.compile("@[0-9a-f]{1,8}\\b");

    private final long boot = BOOTS.incrementAndGet();
    private final Consumer<State> state;
    private final State s = new State();
    private final List<Entry> entries = new ArrayList<>(); // the recorded entries, from `first` on
    private long first = 1;
    private List<Object> line, saved;

    public Raftlab(Consumer<State> state) {
        this.state = state;
        record();
    }

    /** Write one line if the state has changed. */
    public void record() {
        if (FILE != null) write();
    }

    /** Say that the term, the vote and the log are on disk now. */
    public void saved() {
        if (FILE != null) saved = read();
    }

    /** Read the state, and return the part of it that belongs on the disk. */
    private synchronized List<Object> read() {
        state.accept(s);
        return Arrays.asList(s.term, s.vote, s.last, s.last < s.first ? 0 : s.termAt.applyAsLong((int) s.last));
    }

    private synchronized void write() {
        List<Object> disk = read();
        boolean unsaved = saved != null && !saved.equals(disk);
        List<Object> now = Arrays.asList(disk, s.role, s.commit, s.first, s.down, unsaved);
        entries.subList(0, s.first < first ? entries.size() : (int) Math.min(s.first - first, entries.size())).clear();
        first = s.first;
        int same = 0;
        while (same < entries.size() && first + same <= s.last && isAt(entries.get(same), (int) first + same)) same++;
        if (now.equals(line) && same == entries.size()) return;
        line = now;
        entries.subList(same, entries.size()).clear();
        StringJoiner log = new StringJoiner(",", "[", "]");
        for (int index = (int) first + same; index <= s.last; index++) {
            Entry entry = new Entry();
            entry.term = s.termAt.applyAsLong(index);
            entry.command = s.commandAt.apply(index);
            entry.text = text(entry.command);
            entries.add(entry);
            log.add(join("[", index, ",", entry.term, ",", quoted(entry.text), "]"));
        }
        String text = join("{\"t\":", System.currentTimeMillis() / 1000.0, ",\"node\":", name(s.node),
                ",\"boot\":", boot, ",\"term\":", s.term, ",\"role\":\"", s.role, "\",\"vote\":", name(s.vote),
                ",\"commit\":", s.commit, ",\"first\":", first, ",\"before\":", s.before, ",\"last\":", s.last,
                ",\"down\":", s.down, ",\"unsaved\":", saved == null ? "null" : unsaved,
                ",\"n\":", LINES.incrementAndGet(), ",\"log\":", log, "}\n");
        try {
            FILE.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Return whether the log still has this entry. Comparing the values is much faster than printing them. */
    private boolean isAt(Entry entry, int index) {
        if (entry.term != s.termAt.applyAsLong(index)) return false;
        Object old = entry.command;
        entry.command = s.commandAt.apply(index);
        return Objects.deepEquals(old, entry.command) || entry.text.equals(text(entry.command));
    }

    private static String text(Object command) {
        String text = ADDRESS.matcher(Arrays.deepToString(new Object[] {readable(command)})).replaceAll("");
        return text.substring(1, Math.min(61, text.length() - 1));
    }

    /** Return bytes as a string if they are plain text. Other commands stay as they are. */
    private static Object readable(Object command) {
        if (!(command instanceof byte[])) return command;
        for (byte b : (byte[]) command) if (b < ' ' || b > '~') return command;
        return new String((byte[]) command, StandardCharsets.US_ASCII);
    }

    /** Join the parts. A long chain of `+` is slow at its first use, and could delay an election. */
    private static String join(Object... parts) {
        StringBuilder text = new StringBuilder();
        for (Object part : parts) text.append(part);
        return text.toString();
    }

    private static String name(Object node) {
        if (node == null || node.toString().equals("-1")) return "null";
        return quoted(join(node instanceof Number ? "S" : "", node));
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (char c : text.toCharArray()) json.append(c == '"' || c == '\\' ? "\\" : "").append(c < ' ' ? ' ' : c);
        return json.append('"').toString();
    }

    private static FileOutputStream open(String name) {
        try {
            return name == null || name.isEmpty() ? null : new FileOutputStream(name, true);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
