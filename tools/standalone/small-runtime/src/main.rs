//! The runtime of short commands (docs/internals/standalone.md). The standalone executable carries this program together with the
//! image of its memory, and tools/standalone/start.c jumps here. Without an image it makes one:
//! `small-runtime program.js image`.

#![no_main] // Rust's own start would take a third of the system calls of a command.

mod call;
mod host;
mod memory;
mod program;
mod sockets;
mod tls;

use memory::Image;

#[unsafe(no_mangle)]
extern "C" fn main() -> i32 {
    if let Some(image) = Image::mapped() {
        program::run(image);
    }
    let arguments: Vec<String> = std::env::args().collect();
    let [_, source, image] = arguments.as_slice() else {
        eprintln!("usage: small-runtime PROGRAM IMAGE");
        return 2;
    };
    let source = std::fs::read(source).expect("the program can be read");
    std::fs::write(image, program::image(source).bytes()).expect("the image can be written");
    0
}
