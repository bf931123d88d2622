public class Cost {
    public static void main(String[] words) {
        int calls = Integer.parseInt(words[0]), last = Integer.parseInt(words[1]);
        boolean changes = words[2].equals("change");
        int[] terms = new int[last + 1];
        Raftlab raftlab = new Raftlab(s -> {
            s.node = 1; s.term = terms[last]; s.role = "follower"; s.vote = 2; s.last = last;
            s.termAt = i -> terms[i];
            s.commandAt = i -> 1234567890123456789L;
        });
        for (; calls > 0; calls--) {
            if (changes) {
                terms[last]++;
                raftlab.saved();
            }
            raftlab.record();
        }
    }
}
