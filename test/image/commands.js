/** Polls until the condition returns a truthy value, and returns that value. Throws at the timeout. */
export async function until(what, timeoutMs, condition, intervalMs = 100) {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const value = await condition();
    if (value) return value;
    if (performance.now() > deadlineMs) throw new Error(`timed out waiting for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, intervalMs));
  }
}
