/** Buttons that copy the text of another element. */
export function copyButtons(): void {
  for (const button of document.querySelectorAll<HTMLButtonElement>('[data-copy]'))
    button.addEventListener('click', () => {
      const source = document.getElementById(button.dataset.copy!)!;
      // Where a browser gives a file no clipboard, the text is selected: one key copies it.
      getSelection()?.selectAllChildren(source);
      const copied = navigator.clipboard?.writeText(source.textContent ?? '') ?? Promise.reject();
      copied.then(
        () => {
          button.textContent = 'Copied';
        },
        () => {
          button.textContent = 'Selected';
        },
      );
    });
}
