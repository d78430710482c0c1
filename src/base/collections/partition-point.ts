/**
 * A binary search: returns the first index below `length` for which `isBefore` is false, or `length` if there is none.
 * `isBefore` must be false for all later indexes too. Code that searches once for every key, such as the server's key
 * index and bbolt's pages, has its own loop.
 */
export function partitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
