mod raftlab;

fn main() {
    let recorder = raftlab::Recorder::default();
    let record = |s, terms: [u64; 4]| recorder.record(|| s, |i| (terms[i as usize], format_args!("x=\"é\"!")));
    let mut s = raftlab::State { node: 1, term: 2, role: "follower", vote: Some(2), last: 3, ..Default::default() };
    record(s, [0, 1, 1, 2]);
    recorder.saved();
    record(s, [0, 1, 1, 2]);
    record(s, [0, 1, 2, 2]);
    s.first = 2;
    record(s, [0, 1, 2, 2]);
    (s.last, s.vote) = (2, None);
    record(s, [0, 1, 2, 2]);
    s.last = 3;
    record(s, [0, 1, 2, 2]);
    (s.first, s.last) = (3, 4);
    recorder.record(|| s, |_| (2, "moved"));
}
