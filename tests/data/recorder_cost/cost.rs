mod raftlab;

fn main() {
    let words: Vec<String> = std::env::args().collect();
    let (calls, last): (u64, u64) = (words[1].parse().unwrap(), words[2].parse().unwrap());
    let (changes, mut terms) = (words[3] == "change", vec![0; last as usize + 1]);
    let recorder = raftlab::Recorder::default();
    for _ in 0..calls {
        if changes {
            terms[last as usize] += 1;
            recorder.saved();
        }
        recorder.record(
            || raftlab::State { term: terms[last as usize], role: "follower", vote: Some(2), last, ..Default::default() },
            |i| (terms[i as usize], 1234567890123456789u64),
        );
    }
}
