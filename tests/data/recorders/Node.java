package node;

public class Node {
    static int first = 1, last = 3, vote = 2;
    static String moved;

    public static void main(String[] arguments) {
        int[] terms = {0, 1, 1, 2, 2};
        Raftlab raftlab = new Raftlab(s -> {
            s.node = 1; s.term = 2; s.role = "follower"; s.vote = vote; s.first = first; s.last = last;
            s.termAt = i -> terms[i];
            s.commandAt = i -> moved != null ? moved : "x=\"\u00e9\"!";
        });
        raftlab.saved();
        raftlab.record();
        terms[2] = 2;
        raftlab.record();
        first = 2;
        raftlab.record();
        last = 2; vote = -1;
        raftlab.record();
        last = 3;
        raftlab.record();
        first = 3; last = 4; moved = "moved";
        raftlab.record();
    }
}
