/** The part of Bun's bundler API that compile.ts uses. Bun's own declarations conflict with those of Node.js. */
declare module 'bun' {
  export interface BunPlugin {
    readonly name: string;
    setup(bundler: {
      onResolve(
        options: { filter: RegExp },
        resolve: (request: { path: string; importer: string }) => { path: string } | undefined,
      ): void;
      onLoad(options: { filter: RegExp }, load: () => { contents: string; loader: 'js' }): void;
    }): void;
  }

  export function build(options: {
    root: string;
    entrypoints: string[];
    target: 'bun' | 'node';
    format: 'esm' | 'cjs';
    splitting?: boolean;
    minify?: { whitespace: boolean; syntax: boolean; identifiers: boolean };
    bytecode?: boolean;
    define?: Record<string, string>;
    plugins: BunPlugin[];
    compile?: {
      outfile: string;
      target: string;
      executablePath: string;
      autoloadDotenv: boolean;
      autoloadBunfig: boolean;
      jitPolicy?: number;
      aot?: boolean;
      aotHarden?: ('bounds-checks' | 'proof-checks')[];
      trim?: { locales: string[] };
    };
  }): Promise<{
    success: boolean;
    outputs: Blob[];
    logs: { level: string; message: string; position?: { file: string } | null }[];
  }>;
}
