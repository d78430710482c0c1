/** The time in UTC as a part of a file name, such as `20240616T061500Z`. */
export const timeInName = (time: Date): string => time.toISOString().replaceAll(/[-:]|\.\d+/g, '');
