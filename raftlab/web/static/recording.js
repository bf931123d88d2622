// Plays the answers that `recording.py` has recorded, until Python has started.
// With few cores, each painted frame delays the start of Python. So the recording then shows fewer frames.
const FRAME_MS = navigator.hardwareConcurrency <= 2 ? 90 : 0;

export class Recording {
  playedMs = 0;
  #isStopped = false;

  // Resolves to false if the reader has to wait for Python now: there is no recording, or it ends too early.
  async play(address, browser, show) {
    const page = address.replace(/^#?\/?/, "") || "home";
    if (!document.documentElement.dataset.recorded.split(" ").includes(page)) return false;
    if (page !== "home" && Object.keys(browser.storage ?? {}).length) return false; // The recording lacks the reader's progress.
    const kind = [browser.width < 760, browser.is_dark, browser.is_calm].map(Number).join("");
    const { body } = await fetch(new URL(`recorded/${language}/${page}-${kind}.bin`, import.meta.url));
    const lines = (await new Response(body.pipeThrough(new DecompressionStream("gzip"))).text()).split("\n");
    let clockMs = 0, last = performance.now(), changes = {};
    for (const line of lines) {
      const [atMs, newChanges] = JSON.parse(line);
      changes = { ...changes, ...newChanges };
      if (this.playedMs && atMs - this.playedMs < FRAME_MS) continue;
      while (clockMs < atMs && !this.#isStopped) {
        if (FRAME_MS) await new Promise((done) => setTimeout(done, atMs - clockMs - 10));
        const time = await new Promise(requestAnimationFrame);
        [clockMs, last] = [clockMs + Math.min(150, time - last), time];
      }
      if (this.#isStopped) return true;
      if (atMs && !this.playedMs) performance.mark("motion");
      this.playedMs = atMs;
      if (Object.keys(changes).length) show({ ...changes, moving: false });
      changes = {};
    }
    return lines.length === 1;
  }

  // Stops the recording, and returns how many milliseconds it has played. Python continues from there.
  stop() {
    const { playedMs } = this;
    [this.#isStopped, this.playedMs] = [true, 0];
    return playedMs;
  }
}
