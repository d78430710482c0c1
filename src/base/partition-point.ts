/**
 * A binary search: returns the first index below `length` for which `isBefore` is false, or `length` if there is none.
 * `isBefore` must be false for all later indexes too. The key index of the server and the pages of bbolt have their own
 * loops, because they are searched for every key.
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
